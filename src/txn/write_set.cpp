#include "txn/write_set.h"

#include <absl/container/btree_set.h>
#include <mutex>

#include "common/assert.h"
#include "common/short_bytes.h"
#include "common/spent_pages.h"

namespace aerolith {
namespace {

/// Gives memory from an arena and never takes it back.
template <class T>
struct ArenaAllocator {
    using value_type = T;
    explicit ArenaAllocator(Arena& arena) : arena(&arena) {}
    template <class U>
    ArenaAllocator(const ArenaAllocator<U>& other) : arena(other.arena) {}
    T* allocate(std::size_t n) {
        return static_cast<T*>(arena->allocate(n * sizeof(T), alignof(T)));
    }
    void deallocate(T*, std::size_t) {}
    bool operator==(const ArenaAllocator&) const = default;
    Arena* arena;
};

/// Its key lies behind it.
struct Chain {
    WriteSet::Version* newest;
    std::size_t key_size;
};

/// Most keys are told apart by their first 16 bytes, without a look at memory outside the tree.
struct KeyHead {
    explicit KeyHead(std::string_view key) {
        char bytes[16] = {};
        copy_short(bytes, key.substr(0, sizeof bytes));
        high = load_big<std::uint64_t>(bytes);
        low = load_big<std::uint64_t>(bytes + 8);
    }
    std::uint64_t high, low;
};

struct KeptKey : KeyHead {
    std::string_view key() const { return {reinterpret_cast<char*>(chain + 1), chain->key_size}; }
    Chain* chain;
};

struct SoughtKey : KeyHead {
    explicit SoughtKey(std::string_view key) : KeyHead(key), bytes(key) {}
    std::string_view key() const { return bytes; }
    std::string_view bytes;
};

struct IsBefore {
    using is_transparent = void;
    bool operator()(const auto& left, const auto& right) const {
        if (left.high != right.high) return left.high < right.high;
        if (left.low != right.low) return left.low < right.low;
        return compare_short(left.key(), right.key()) < 0;
    }
};

bool is_within(const KeptKey& kept, const KeySpan& span) {
    return kept.key() >= span.start && (span.end.empty() || kept.key() < span.end);
}

/// REQUIRES: the first has an end.
bool overlap(const KeySpan& run, const KeySpan& span) {
    DEBUG_ASSERT(!run.end.empty());
    return span.start < run.end && (span.end.empty() || run.start < span.end);
}

const WriteSet::Version* visible_version(const KeptKey& kept, CommandId visible_before) {
    const WriteSet::Version* version = kept.chain->newest;
    while (version && version->command >= visible_before) version = version->older;
    return version;
}

void visit_final(const KeptKey& kept_key, const WriteSet::Final& each) {
    using enum WriteSet::WriteKind;
    const WriteSet::Version *newest = kept_key.chain->newest, *first = newest;
    if (!newest) return;
    bool kept = true;
    for (;; first = first->older) {
        kept = kept && first->is(kReplaceKeepingKeys);
        if (!first->older) break;
    }
    const bool was_absent = first->is(kInsertNew);
    if (!newest->deleted())
        each(was_absent ? WriteEffect::kInsertNew
             : kept     ? WriteEffect::kReplaceKeepingKeys
                        : WriteEffect::kReplace,
             kept_key.key(), newest->row());
    else if (!was_absent)
        each(newest->row().empty() ? WriteEffect::kDelete : WriteEffect::kMove, kept_key.key(),
             newest->row());
}

/// Chains and versions lie behind each other without gaps.
std::size_t padded_bytes(std::size_t bytes) {
    return (bytes + alignof(Chain) - 1) / alignof(Chain) * alignof(Chain);
}

}  // namespace

struct WriteSet::Keys {
    explicit Keys(Arena& arena) : tree(IsBefore(), ArenaAllocator<KeptKey>(arena)) {}

    Chain& chain_of(std::string_view key, Arena& arena) {
        const SoughtKey sought(key);
        const bool is_last = tree.empty() || IsBefore()(*tree.rbegin(), sought);
        const auto place = is_last ? tree.end() : tree.lower_bound(sought);
        if (!is_last && !IsBefore()(sought, *place)) return *place->chain;
        void* room = arena.allocate(padded_bytes(sizeof(Chain) + key.size()), alignof(Chain));
        Chain* chain = new (room) Chain{nullptr, key.size()};
        copy_short(reinterpret_cast<char*>(chain + 1), key);
        tree.insert(place, KeptKey{sought, chain});
        return *chain;
    }

    absl::btree_set<KeptKey, IsBefore, ArenaAllocator<KeptKey>> tree;
};

/// Becomes a write set of its own when somebody looks into it, which several readers may do at once.
class WriteSet::Run {
  public:
    Run(KeySpan span, std::unique_ptr<SortedRun> rows, CommandId command, std::size_t position,
        bool may_pack)
        : span(std::move(span)),
          position(position),
          count(rows->count()),
          rows_(std::move(rows)),
          command_(command),
          may_pack_(may_pack) {}

    WriteSet& open() {
        std::call_once(is_opened_, [&] {
            std::exchange(rows_, {})->for_each([&](std::string_view key, std::string_view row) {
                opened_.put(key, row, WriteKind::kInsertNew, command_);
                opened_.undo_.pop_back();
            });
        });
        return opened_;
    }
    void for_each_final(const Final& each) const {
        if (!rows_) return opened_.for_each_final(each);
        rows_->for_each([&](std::string_view key, std::string_view row) {
            each(WriteEffect::kInsertNew, key, row);
        });
    }
    void drain(const Final& each) const {
        const std::optional<PackedRows> packed =
            rows_ && may_pack_ ? rows_->packed() : std::nullopt;
        if (!packed) return for_each_final(each);
        each(WriteEffect::kInsertPacked, packed->packing.encode(), packed->numbers);
    }

    const KeySpan span;
    const std::size_t position, count;

  private:
    std::unique_ptr<SortedRun> rows_;  // until it is opened
    const CommandId command_;
    const bool may_pack_;
    std::once_flag is_opened_;
    WriteSet opened_;
};

WriteSet::WriteSet() : keys_(*new (nodes_.allocate(sizeof(Keys), alignof(Keys))) Keys(nodes_)) {}

WriteSet::~WriteSet() = default;

void WriteSet::put_run(KeySpan span, std::unique_ptr<SortedRun> rows, CommandId command,
                       bool may_pack) {
    content_bytes_ += rows->bytes();
    run_bytes_ += rows->bytes();
    const auto place =
        std::ranges::find_if(runs_, [&](const auto& run) { return run->span.start > span.start; });
    runs_.insert(place, std::make_unique<Run>(std::move(span), std::move(rows), command, position(),
                                              may_pack));
    undo_.push_back(nullptr);
}

WriteSet::Run* WriteSet::run_of(std::string_view key) const {
    for (const std::unique_ptr<Run>& run : runs_)
        if (key >= run->span.start && key < run->span.end) return run.get();
    return nullptr;
}

std::size_t WriteSet::count() const {
    std::size_t writes = undo_.size();
    for (const std::unique_ptr<Run>& run : runs_) writes += run->count;
    return writes;
}

void WriteSet::add(std::string_view key, std::string_view row, WriteKind kind, CommandId command) {
    content_bytes_ += key.size() + row.size();
    if (Run* run = run_of(key)) {
        WriteSet& opened = run->open();
        const std::size_t before = opened.bytes();
        opened.add(key, row, kind, command);
        undo_.push_back(opened.undo_.back());
        opened.undo_.pop_back();
        run_bytes_ += opened.bytes() - before;
        return;
    }
    Version*& newest = keys_.chain_of(key, arena_).newest;
    Version version{newest, command, static_cast<std::uint32_t>(row.size()),
                    static_cast<std::uint32_t>(kind)};
    void* place = arena_.allocate(padded_bytes(sizeof(Version) + row.size()), alignof(Version));
    newest = new (place) Version(version);
    copy_short(reinterpret_cast<char*>(newest + 1), row);
    undo_.push_back(&newest);
}

const WriteSet::Version* WriteSet::find(std::string_view key, CommandId visible_before) const {
    if (Run* run = run_of(key)) return run->open().find(key, visible_before);
    const auto found = keys_.tree.find(SoughtKey(key));
    return found == keys_.tree.end() ? nullptr : visible_version(*found, visible_before);
}

bool WriteSet::scan_tree(const KeySpan& span, Direction direction, CommandId visible_before,
                         const Visitor& visit) const {
    const auto& tree = keys_.tree;
    bool wants_more = true;
    auto goes_on = [&](const KeptKey& kept) {
        return is_within(kept, span) &&
               (wants_more = visit(kept.key(), visible_version(kept, visible_before)));
    };
    if (direction == Direction::kForward) {
        std::find_if_not(tree.lower_bound(SoughtKey(span.start)), tree.end(), goes_on);
    } else {
        const auto end = span.end.empty() ? tree.end() : tree.lower_bound(SoughtKey(span.end));
        std::find_if_not(std::make_reverse_iterator(end), tree.rend(), goes_on);
    }
    return wants_more;
}

void WriteSet::scan(const KeySpan& span, Direction direction, CommandId visible_before,
                    const Visitor& visit) const {
    if (runs_.empty()) return (void)scan_tree(span, direction, visible_before, visit);
    std::vector<std::pair<const WriteSet*, KeySpan>> pieces;
    std::string start = span.start;
    for (const std::unique_ptr<Run>& run : runs_) {
        if (!overlap(run->span, span)) continue;
        if (start < run->span.start) pieces.push_back({this, {start, run->span.start}});
        pieces.emplace_back(&run->open(), span);
        start = run->span.end;
    }
    pieces.push_back({this, {start, span.end}});
    if (direction == Direction::kReverse) std::ranges::reverse(pieces);
    for (const auto& [writes, piece] : pieces)
        if (!writes->scan_tree(piece, direction, visible_before, visit)) return;
}

bool WriteSet::has_key_in(const KeySpan& span) const {
    const auto first = keys_.tree.lower_bound(SoughtKey(span.start));
    return (first != keys_.tree.end() && is_within(*first, span)) ||
           std::ranges::any_of(runs_, [&](const auto& run) { return overlap(run->span, span); });
}

void WriteSet::undo_after(std::size_t position) {
    for (; undo_.size() > position; undo_.pop_back())
        if (Version** newest = undo_.back()) *newest = (*newest)->older;
    for (std::unique_ptr<Run>& run : runs_)
        if (run->position >= position) undone_runs_.push_back(std::move(run));
    std::erase(runs_, nullptr);
}

void WriteSet::for_each_in_order(const auto& visit_run, const auto& visit) const {
    auto run = runs_.begin();
    for (const KeptKey& kept : keys_.tree) {
        for (; run != runs_.end() && (*run)->span.start < kept.key(); ++run) visit_run(**run);
        visit(kept);
    }
    for (; run != runs_.end(); ++run) visit_run(**run);
}

void WriteSet::for_each_final(const Final& each) const {
    for_each_in_order([&](const Run& run) { run.for_each_final(each); },
                      [&](const KeptKey& kept) { visit_final(kept, each); });
}

void WriteSet::drain(const Final& each) {
    if (content_bytes_ < 4 * SpentPages::kPageBytes) return for_each_final(each);
    SpentPages spent;
    const auto drain_run = [&](const Run& run) { run.drain(each); };
    for_each_in_order(drain_run, [&](const KeptKey& kept) {
        visit_final(kept, each);
        for (Version* version = kept.chain->newest; version;) {
            Version* passed = std::exchange(version, version->older);
            spent.add(passed, padded_bytes(sizeof(Version) + passed->row_size));
        }
        spent.add(kept.chain, padded_bytes(sizeof(Chain) + kept.chain->key_size));
    });
}

}  // namespace aerolith

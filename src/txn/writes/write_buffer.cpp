#include "txn/writes/write_buffer.h"

#include <absl/container/btree_set.h>
#include <mutex>

#include "common/assert.h"
#include "common/bytes.h"
#include "common/prefetch.h"
#include "common/short_bytes.h"

namespace aerolith {
namespace {

/// An allocator that takes memory from an arena and never frees it.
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

/// The version chain of one key. The key bytes are stored directly after the struct.
struct Chain {
    WriteBuffer::Version* newest;
    std::size_t key_size;
};

/// The first 16 bytes of a key. They decide most comparisons without accessing memory outside the tree.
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

/// REQUIRES: `run` has an end.
bool overlap(const KeySpan& run, const KeySpan& span) {
    DEBUG_ASSERT(!run.end.empty());
    return span.start < run.end && (span.end.empty() || run.start < span.end);
}

/// Rounds a size up, so that chains and versions can be stored contiguously.
std::size_t padded_bytes(std::size_t bytes) {
    return (bytes + alignof(Chain) - 1) / alignof(Chain) * alignof(Chain);
}

}  // namespace

struct WriteBuffer::Keys {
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

/// A SortedRun that is converted into a WriteBuffer at the first lookup. Several readers may trigger that concurrently.
class WriteBuffer::Run {
  public:
    Run(KeySpan span, std::unique_ptr<SortedRun> rows, Moment moment)
        : span(std::move(span)), moment(moment), count(rows->count()), rows_(std::move(rows)) {}

    WriteBuffer& open() {
        std::call_once(is_opened_, [&] {
            (void)std::exchange(rows_, {})->read([&](std::string_view key, std::string_view row) {
                opened_.add(key, row, WriteKind::kInsertNew, moment);
                opened_.undo_.pop_back();
                return Status();
            });
        });
        return opened_;
    }
    Status for_each(const std::function<Status(const Write&)>& visit) const {
        if (!rows_) return opened_.for_each(visit);
        return rows_->read([&](std::string_view key, std::string_view row) {
            return visit({key, row, WriteKind::kInsertNew, moment});
        });
    }

    const KeySpan span;
    const Moment moment;
    const std::size_t count;

  private:
    std::unique_ptr<SortedRun> rows_;  // until it is opened
    std::once_flag is_opened_;
    WriteBuffer opened_;
};

WriteBuffer::WriteBuffer()
    : keys_(*new (nodes_.allocate(sizeof(Keys), alignof(Keys))) Keys(nodes_)) {}

WriteBuffer::~WriteBuffer() = default;

void WriteBuffer::add_run(KeySpan span, std::unique_ptr<SortedRun> rows, Moment moment) {
    DEBUG_ASSERT(!span.end.empty() && !has_key_in(span));
    content_bytes_ += rows->bytes();
    run_bytes_ += rows->bytes();
    const auto place =
        std::ranges::find_if(runs_, [&](const auto& run) { return run->span.start > span.start; });
    runs_.insert(place, std::make_unique<Run>(std::move(span), std::move(rows), moment));
}

WriteBuffer::Run* WriteBuffer::run_of(std::string_view key) const {
    for (const std::unique_ptr<Run>& run : runs_)
        if (key >= run->span.start && key < run->span.end) return run.get();
    return nullptr;
}

std::size_t WriteBuffer::count() const {
    std::size_t writes = undo_.size();
    for (const std::unique_ptr<Run>& run : runs_) writes += run->count;
    return writes;
}

void WriteBuffer::add(std::string_view key, std::string_view row, WriteKind kind, Moment moment) {
    content_bytes_ += key.size() + row.size();
    if (Run* run = run_of(key)) {
        WriteBuffer& opened = run->open();
        const std::size_t before = opened.bytes();
        opened.add(key, row, kind, moment);
        undo_.push_back(opened.undo_.back());
        opened.undo_.pop_back();
        run_bytes_ += opened.bytes() - before;
        return;
    }
    Version*& newest = keys_.chain_of(key, arena_).newest;
    const Version version{newest, moment.position, moment.command,
                          static_cast<std::uint32_t>(row.size()), static_cast<std::uint32_t>(kind)};
    void* place = arena_.allocate(padded_bytes(sizeof(Version) + row.size()), alignof(Version));
    newest = new (place) Version(version);
    copy_short(reinterpret_cast<char*>(newest + 1), row);
    undo_.push_back(&newest);
}

const WriteBuffer::Version* WriteBuffer::find(std::string_view key) const {
    if (Run* run = run_of(key)) return run->open().find(key);
    const auto found = keys_.tree.find(SoughtKey(key));
    return found == keys_.tree.end() ? nullptr : found->chain->newest;
}

bool WriteBuffer::scan_tree(const KeySpan& span, Direction direction, const Visitor& visit) const {
    const auto& tree = keys_.tree;
    bool wants_more = true;
    auto goes_on = [&](const KeptKey& kept) {
        return is_within(kept, span) && (wants_more = visit(kept.key(), kept.chain->newest));
    };
    if (direction == Direction::kForward) {
        (void)std::find_if_not(tree.lower_bound(SoughtKey(span.start)), tree.end(), goes_on);
    } else {
        const auto end = span.end.empty() ? tree.end() : tree.lower_bound(SoughtKey(span.end));
        (void)std::find_if_not(std::make_reverse_iterator(end), tree.rend(), goes_on);
    }
    return wants_more;
}

void WriteBuffer::scan(const KeySpan& span, Direction direction, const Visitor& visit) const {
    if (runs_.empty()) return (void)scan_tree(span, direction, visit);
    std::vector<std::pair<const WriteBuffer*, KeySpan>> pieces;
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
        if (!writes->scan_tree(piece, direction, visit)) return;
}

bool WriteBuffer::has_key_in(const KeySpan& span) const {
    const auto first = keys_.tree.lower_bound(SoughtKey(span.start));
    return (first != keys_.tree.end() && is_within(*first, span)) ||
           std::ranges::any_of(runs_, [&](const auto& run) { return overlap(run->span, span); });
}

void WriteBuffer::undo_from(std::uint64_t position) {
    for (; !undo_.empty() && (*undo_.back())->position >= position; undo_.pop_back())
        *undo_.back() = (*undo_.back())->older;
    for (std::unique_ptr<Run>& run : runs_)
        if (run->moment.position >= position) undone_runs_.push_back(std::move(run));
    std::erase(runs_, nullptr);
}

Status WriteBuffer::for_each(const std::function<Status(const Write&)>& visit) const {
    auto run = runs_.begin();
    // The keys of an index were written in another order, so each chain is a cache miss.
    constexpr std::size_t kPrefetchDistance = 8;
    auto ahead = std::next(keys_.tree.begin(), std::min(kPrefetchDistance, keys_.tree.size()));
    for (const KeptKey& kept : keys_.tree) {
        if (ahead != keys_.tree.end()) {
            prefetch_memory(ahead->chain);
            prefetch_memory(reinterpret_cast<const char*>((ahead++)->chain) + 64);
        }
        for (; run != runs_.end() && (*run)->span.start < kept.key(); ++run)
            TRY((*run)->for_each(visit));
        for (const Version* version = kept.chain->newest; version; version = version->older)
            TRY(visit({kept.key(),
                       version->row(),
                       version->kind(),
                       {version->position, version->command}}));
    }
    for (; run != runs_.end(); ++run) TRY((*run)->for_each(visit));
    return {};
}

}  // namespace aerolith

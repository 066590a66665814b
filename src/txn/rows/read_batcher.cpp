#include "txn/rows/read_batcher.h"

#include <unordered_map>
#include <unordered_set>

#include "common/scoped_value.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith {

namespace {

using ScanPagePtr = std::shared_ptr<const ScanPage>;

/// The number of reads in one request adapts, within these bounds, to the number that its replies have room for.
constexpr std::size_t kMinBatchReads = 8, kMaxBatchReads = 4096;
/// The size of the replies of all groups to one request. A generation of the cache holds two of them.
constexpr std::size_t kBatchBytes = 2u << 20;

struct TransparentHash : std::hash<std::string_view> {
    using is_transparent = void;
};

/// Returns the key under which the first page of `scan` is cached.
std::string page_name(const SpanRead& scan) {
    return encode_fields(scan.reverse, scan.span.start, scan.span.end);
}

/// Caches for a short time which groups the local store can answer for.
class LocalGroups {
  public:
    explicit LocalGroups(const ReadBatcher::Source& source) : source_(source) {}

    bool contains(GroupId group) {
        const auto [known, is_new] = known_.try_emplace(group);
        if (is_new) known->second = source_.groups.rows().can_read_here(group, source_.time);
        return known->second;
    }

  private:
    const ReadBatcher::Source& source_;
    std::map<GroupId, bool> known_;
};

}  // namespace

/// Distinct reads, by group and in the order in which they are needed.
class ReadBatcher::Batch {
  public:
    std::size_t size() const { return keys_.size() + pages_.size(); }
    void add(GroupId group, std::string_view key) {
        if (keys_.emplace(key).second) requests[group].keys.emplace_back(key);
    }
    void add(GroupId group, const SpanRead& scan, std::string name) {
        if (pages_.insert(std::move(name)).second) requests[group].scans.push_back(scan);
    }

    std::map<GroupId, RowReadRequest> requests;

  private:
    std::unordered_set<std::string> keys_, pages_;
};

/// The cache has two generations, and evicts the older one when the newer one is full.
struct ReadBatcher::State {
    struct Generation {
        std::unordered_map<std::string, Row, TransparentHash, std::equal_to<>> rows;
        std::unordered_map<std::string, ScanPagePtr> pages;
        std::size_t bytes = 0;
    };

    const Row* find_row(std::string_view key) const {
        for (const Generation* each : {&newer, &older})
            if (const auto found = each->rows.find(key); found != each->rows.end())
                return &found->second;
        return nullptr;
    }
    ScanPagePtr find_page(const std::string& name) const {
        for (const Generation* each : {&newer, &older})
            if (const auto found = each->pages.find(name); found != each->pages.end())
                return found->second;
        return nullptr;
    }
    /// Caches the reply, and returns the number of reads that it answers.
    std::size_t add(RowReadRequest& request, RowReadResponse& reply);

    Timestamp at;
    Generation newer, older;
    Batch next;
    std::size_t capacity = kMaxBatchReads;  // of `next`
};

std::size_t ReadBatcher::State::add(RowReadRequest& request, RowReadResponse& reply) {
    constexpr std::size_t kEntryBytes = 100;
    std::size_t answered = 0;
    for (auto line = reply.lines.begin(); answered < std::min(reply.size, request.keys.size());) {
        std::string& key = request.keys[answered++];
        Row row;
        if (line != reply.lines.end() && line->key == key) row = std::move(line++->row);
        newer.bytes += kEntryBytes + key.size() + (row ? row->size() : 0);
        newer.rows.insert_or_assign(std::move(key), std::move(row));
    }
    for (std::size_t i = 0; i < std::min(reply.pages.size(), request.scans.size()); ++i) {
        ScanPage& page = reply.pages[i];
        if (page.more && page.lines.empty()) break;  // only from a faulty node
        std::string name = page_name(request.scans[i]);
        newer.bytes += kEntryBytes + name.size();
        for (const RowReadEntry& line : page.lines)
            newer.bytes += sizeof(line) + line.key.size() + line.row.size();
        newer.pages[std::move(name)] = std::make_shared<ScanPage>(std::move(page));
        ++answered;
    }
    return answered;
}

ReadBatcher::ReadBatcher() = default;
ReadBatcher::ReadBatcher(ReadBatcher&&) noexcept = default;
ReadBatcher& ReadBatcher::operator=(ReadBatcher&&) noexcept = default;
ReadBatcher::~ReadBatcher() = default;

bool ReadBatcher::is_full() const {
    return state_ && state_->next.size() >= state_->capacity;
}

ReadBatcher::State& ReadBatcher::state_at(Timestamp at) {
    if (state_ && state_->at == at) return *state_;
    DEBUG_ASSERT(!is_dry_run_);
    ++evictions_;
    state_ = std::make_unique<State>();
    state_->at = at;
    return *state_;
}

Result<const ReadBatcher::Row*> ReadBatcher::row(const Source& source, std::string_view key,
                                                 std::span<const std::string_view> next_keys) {
    static const Row kNoRow;
    if (!state_ && !innermost_ && next_keys.empty()) return nullptr;
    State& state = state_at(source.time.at);
    if (const Row* known = state.find_row(key)) return known;
    LocalGroups local(source);
    const GroupId group = source.groups.routes().group_of(key);
    const bool is_local = local.contains(group);
    if (is_dry_run_ && !is_local) {
        ++misses_;
        if (!is_full()) state.next.add(group, key);
        return &kNoRow;
    }
    // A batch of local reads checks only once that the replica can answer it.
    Batch here;
    Batch& batch = is_local ? here : state.next;
    batch.add(group, key);
    for (const std::string_view next :
         next_keys.first(std::min(next_keys.size(), state.capacity))) {
        const GroupId owner = source.groups.routes().group_of(next);
        if (local.contains(owner) == is_local && !state.find_row(next)) batch.add(owner, next);
    }
    if (!is_local)
        TRY(send_with_loops(source));
    else if (here.size() > 1)
        TRY(send(source, std::move(here)));
    return state.find_row(key);
}

Result<ScanPagePtr> ReadBatcher::page(const Source& source, const SpanRead& scan,
                                      const KeySpan& rest, const ScanHints& hints) {
    static const ScanPagePtr kNoRows = std::make_shared<ScanPage>();
    if (!state_ && !innermost_ && hints.next_spans.empty() && rest.start >= rest.end)
        return ScanPagePtr();
    State& state = state_at(source.time.at);
    const std::string name = page_name(scan);
    if (ScanPagePtr known = state.find_page(name)) return known;
    GroupRoutes& routes = source.groups.routes();
    if (!is_full()) state.next.add(routes.group_of(scan.span.start), scan, name);
    if (is_dry_run_) {
        ++misses_;
        return kNoRows;
    }
    // A scan that stops early may need none of the later spans.
    constexpr std::size_t kMaxUncertainPieces = 64;
    std::size_t room = hints.reads_all ? state.capacity : kMaxUncertainPieces;
    LocalGroups local(source);
    const auto add_pieces = [&](KeySpan span) {
        for (; span.start < span.end && room > 0; --room) {
            auto [group, keys] =
                routes.first_piece(span, scan.reverse ? Direction::kReverse : Direction::kForward);
            (scan.reverse ? span.end : span.start) = scan.reverse ? keys.start : keys.end;
            if (group == kSystemGroup || local.contains(group)) continue;
            const SpanRead piece{{std::move(keys)}, scan.reverse, scan.count};
            if (std::string next = page_name(piece); !state.find_page(next))
                state.next.add(group, piece, std::move(next));
        }
    };
    add_pieces(rest);
    for (std::size_t i = 0; i < hints.next_spans.size() && room > 0; ++i)
        add_pieces(hints.next_spans[i]);
    TRY(send_with_loops(source));
    return state.find_page(name);
}

Status ReadBatcher::send_with_loops(const Source& source) {
    DEBUG_ASSERT(!is_dry_run_);
    Status predicted;
    const std::uint64_t misses = misses_;
    for (Loop* loop = innermost_; loop && predicted.ok() && !is_full(); loop = loop->outer_) {
        const ScopedValue dry(is_dry_run_, true);
        predicted = loop->dry_run();
    }
    Batch batch = std::exchange(state_->next, {});
    TRY(std::move(predicted));
    // The caller performs a single read itself, unless later iterations repeat it.
    return batch.size() > 1 || misses != misses_ ? send(source, std::move(batch)) : Status();
}

Status ReadBatcher::send(const Source& source, Batch batch) {
    if (batch.size() == 0) return {};
    State& state = *state_;
    for (auto& [group, request] : batch.requests) {
        request.kind = RowReadKind::kRows;
        request.at = source.time.at;
        request.ticket = source.time.ticket;
        request.count = static_cast<std::uint32_t>(kBatchBytes / batch.requests.size());
    }
    auto replies = TRY(source.groups.rows().try_read_all(batch.requests, source.cancel));
    TRY(source.cancel.check());
    if (state.newer.bytes >= 2 * kBatchBytes) {
        state.older = std::exchange(state.newer, {});
        ++evictions_;
    }
    std::size_t answered = 0;
    for (auto& [group, reply] : replies) answered += state.add(batch.requests.at(group), reply);
    state.capacity = std::clamp(answered < batch.size() ? 2 * answered : 4 * state.capacity,
                                kMinBatchReads, kMaxBatchReads);
    return {};
}

}  // namespace aerolith

#include "txn/gateway/group_routes.h"

#include "common/mutex_held.h"

namespace aerolith {

GroupId GroupRoutes::group_of(std::string_view key) const {
    const std::lock_guard lock(mutex_);
    return std::prev(starts_.upper_bound(key))->second;
}

GroupRoutes::Piece GroupRoutes::first_piece(const KeySpan& span, Direction direction) const {
    const std::lock_guard lock(mutex_);
    const auto next = direction == Direction::kForward || span.end <= span.start
                          ? starts_.upper_bound(span.start)
                          : starts_.lower_bound(span.end);
    const auto& [start, group] = *std::prev(next);
    return {group,
            {std::max(start, span.start),
             next == starts_.end() ? span.end : std::min(next->first, span.end)}};
}

std::vector<GroupRoutes::Piece> GroupRoutes::pieces(KeySpan span) const {
    std::vector<Piece> all;
    for (; span.start < span.end; span.start = all.back().span.end)
        all.push_back(first_piece(span));
    return all;
}

GroupId GroupRoutes::any_owner(std::uint64_t choice) const {
    constexpr std::size_t kMaxRanges = 128;
    const std::lock_guard lock(mutex_);
    const auto position = 1 + choice % std::min(starts_.size() - 2, kMaxRanges);
    return std::next(starts_.begin(), static_cast<std::ptrdiff_t>(position))->second;
}

bool GroupRoutes::matches(const std::vector<Shard>& shards) const {
    for (std::size_t first = 0, end; first < shards.size(); first = end) {
        end = end_of_run(shards, first);
        const KeySpan keys{shards[first].start, rows_of(shards[end - 1]).end};
        const Piece piece = first_piece(keys);
        if (keys.start < keys.end &&
            (piece.group != shards[first].group || piece.span.end != keys.end))
            return false;
    }
    return true;
}

void GroupRoutes::assign(const KeySpan& span, GroupId group) {
    DEBUG_ASSERT(is_held(mutex_));
    // A Byzantine leader can claim any keys.
    if (const KeySpan all = data_keys();
        span.start < all.start || span.end > all.end || span.start >= span.end)
        return;
    const auto first = starts_.lower_bound(span.start), last = starts_.upper_bound(span.end);
    const GroupId before = std::prev(first)->second, after = std::prev(last)->second;
    starts_.erase(first, last);
    if (before != group) starts_[span.start] = group;
    if (after != group) starts_[span.end] = after;
}

void GroupRoutes::learn(const SpanSet& keys, GroupId group) {
    const std::lock_guard lock(mutex_);
    for (const KeySpan& span : keys) assign(span, group);
}

bool GroupRoutes::refresh(CancelToken& cancel) {
    std::map<GroupId, ListOwnedKeys> requests;
    for (const GroupId group : layout_.groups()) requests[group] = {};
    const auto answers = client_.call_all(requests, cancel);
    const std::lock_guard lock(mutex_);
    const auto before = starts_;
    for (const auto& [group, owned] : answers)
        if (owned.ok())
            for (const KeySpan& span : *owned) assign(span, group);
    return starts_ != before;
}

bool GroupRoutes::are_all_groups_up(CancelToken& cancel) {
    if (system_.is_byzantine()) return false;
    std::map<GroupId, ListOwnedKeys> requests;
    for (const GroupId group : layout_.groups()) requests[group] = {};
    // A leadership transfer in any group must not fail the statement.
    for (const Deadline deadline = Deadline::after(system_.timeouts().release);; system_.pause()) {
        for (const auto& [group, answer] : client_.call_all(requests, cancel))
            if (answer.ok()) requests.erase(group);
        if (requests.empty() && system_.current().leader != 0) return true;
        if (deadline.passed() || cancel.is_cancelled()) return false;
    }
}

Status GroupRoutes::reroute(Deadline deadline, CancelToken& cancel) {
    if (system_.stopped() || (deadline.passed() && !are_all_groups_up(cancel)))
        return Error(SqlState::kCannotConnectNow,
                     "rows that are moving between commit groups are unavailable")
            .hint("A majority of the members of both groups must be running and connected.");
    if (!refresh(cancel)) system_.pause();
    return cancel.check();
}

}  // namespace aerolith

#include "txn/rows/row_news.h"

#include "cluster/placement/log_members.h"

namespace aerolith {

void RowNewsBoard::put(RaftNode node, const RowNews& news) {
    std::lock_guard lock(mutex_);
    Heard& heard = heard_[node];
    if (node == self_) applied_before_ = heard.written(kAppliedOfFirst);
    heard = {news, clock_.monotonic_nanos()};
}

std::set<RaftNode> RowNewsBoard::behind(const std::set<RaftNode>& nodes) const {
    std::set<RaftNode> behind = nodes;
    std::lock_guard lock(mutex_);
    for (const auto& [node, heard] : heard_) {
        const bool lately = clock_.monotonic_nanos() - heard.at < kLately;
        if (lately && heard.written(kAppliedOfFirst) >= applied_before_) behind.erase(node);
    }
    return behind;
}

Timestamp RowNewsBoard::oldest_snapshot() const {
    std::lock_guard lock(mutex_);
    Timestamp oldest{UINT64_MAX};
    for (const auto& [node, heard] : heard_) {
        if (clock_.monotonic_nanos() - heard.at < kLately)
            oldest = std::min(oldest, heard.news.oldest_snapshot);
    }
    return oldest;
}

Timestamp RowNewsBoard::oldest_snapshot(const std::set<RaftNode>& nodes) const {
    std::lock_guard lock(mutex_);
    Timestamp oldest{UINT64_MAX};
    for (const RaftNode node : nodes) {
        const auto heard = heard_.find(node);
        if (heard == heard_.end()) return {};
        // A node that has been partitioned for long no longer reads rows from other nodes.
        if (clock_.monotonic_nanos() - heard->second.at < kLately)
            oldest = std::min(oldest, heard->second.news.oldest_snapshot);
    }
    return oldest;
}

RaftIndex RowNewsBoard::Heard::written(std::uint64_t group) const {
    const auto found = std::ranges::find(news.durable, group, &RowNews::Durable::group);
    return found == news.durable.end() ? 0 : found->index;
}

bool RowNewsBoard::is_in_need(RaftNode node, std::uint64_t group) const {
    const auto nodes = nodes_in_need(group, *map_.shards(), *placement_.ranges());
    return !nodes || nodes->contains(node);
}

/// A node that reported kNeedsNone needs the log again once rows are assigned to it.
RaftIndex RowNewsBoard::needed_behind(std::uint64_t group) const {
    if (placement_.is_everywhere()) return UINT64_MAX;
    const auto ranges = placement_.ranges();
    const auto in_need = nodes_in_need(group, *map_.shards(), *ranges);
    std::map<RaftNode, RaftIndex> written;
    {
        std::lock_guard lock(mutex_);
        for (const auto& [node, heard] : heard_) {
            const RaftIndex index = heard.written(group);
            const bool needs_it = !in_need || in_need->contains(node);
            written[node] = index == kNeedsNone && needs_it ? 0 : index;
        }
    }
    RaftIndex needed = UINT64_MAX;
    for (const PlacedRange& range : *ranges) {
        RaftIndex best = 0;
        for (const RowHolder& holder : range.holders) {
            if (!holder.fills) best = std::max(best, written[holder.node]);
        }
        needed = std::min(needed, best);
    }
    return needed;
}

bool RowNewsBoard::has_written(RaftNode node, RaftIndex entry) const {
    std::lock_guard lock(mutex_);
    const auto heard = heard_.find(node);
    return heard != heard_.end() && heard->second.written(kLocalGroup) >= entry;
}

bool RowNewsBoard::is_missing(RaftNode node) const {
    std::lock_guard lock(mutex_);
    const auto heard = heard_.find(node);
    return heard != heard_.end() && clock_.monotonic_nanos() - heard->second.at > kMissing;
}

}  // namespace aerolith

#include "txn/rows/node_row_status.h"

#include "cluster/placement/log_members.h"

namespace aerolith {

void NodeRowStatusTable::put(RaftNode node, const NodeRowStatus& news) {
    std::lock_guard lock(mutex_);
    Received& heard = heard_[node];
    if (node == self_) applied_before_ = heard.written(kAppliedOfFirst);
    heard = {news, clock_.monotonic_nanos()};
}

std::set<RaftNode> NodeRowStatusTable::behind(const std::set<RaftNode>& nodes) const {
    std::set<RaftNode> behind = nodes;
    std::lock_guard lock(mutex_);
    for (const auto& [node, heard] : heard_) {
        const bool lately = clock_.monotonic_nanos() - heard.at < kLately;
        if (lately && heard.written(kAppliedOfFirst) >= applied_before_) behind.erase(node);
    }
    return behind;
}

Timestamp NodeRowStatusTable::oldest_snapshot() const {
    std::lock_guard lock(mutex_);
    Timestamp oldest{UINT64_MAX};
    for (const auto& [node, heard] : heard_) {
        if (clock_.monotonic_nanos() - heard.at < kLately)
            oldest = std::min(oldest, heard.news.oldest_snapshot);
    }
    return oldest;
}

Timestamp NodeRowStatusTable::oldest_snapshot(const std::set<RaftNode>& nodes) const {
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

RaftIndex NodeRowStatusTable::Received::written(std::uint64_t group) const {
    const auto found = std::ranges::find(news.durable, group, &NodeRowStatus::Durable::group);
    return found == news.durable.end() ? 0 : found->index;
}

bool NodeRowStatusTable::needs_group_log(RaftNode node, std::uint64_t group) const {
    const auto nodes = nodes_needing_log(group, *map_.shards(), *placement_.ranges());
    return !nodes || nodes->contains(node);
}

/// A node that reported kNeedsNone needs the log again once rows are assigned to it.
RaftIndex NodeRowStatusTable::retain_after(std::uint64_t group) const {
    if (placement_.is_everywhere()) return UINT64_MAX;
    const auto ranges = placement_.ranges();
    const auto in_need = nodes_needing_log(group, *map_.shards(), *ranges);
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

bool NodeRowStatusTable::has_written(RaftNode node, RaftIndex entry) const {
    std::lock_guard lock(mutex_);
    const auto heard = heard_.find(node);
    return heard != heard_.end() && heard->second.written(kSystemGroup) >= entry;
}

bool NodeRowStatusTable::is_missing(RaftNode node) const {
    std::lock_guard lock(mutex_);
    const auto heard = heard_.find(node);
    return heard != heard_.end() && clock_.monotonic_nanos() - heard->second.at > kMissing;
}

}  // namespace aerolith

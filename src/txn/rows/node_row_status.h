#pragma once

#include <map>
#include <mutex>
#include <set>

#include "cluster/placement/placement.h"
#include "cluster/shards/shard_map.h"
#include "runtime/clock.h"
#include "txn/rows/row_messages.h"

namespace aerolith {

/// Keeps the latest status (NodeRowStatus) of each node, to determine which log entries and row versions are still needed
/// when some rows are not on all nodes. Thread-safe.
class NodeRowStatusTable {
  public:
    /// `map` is this node's applied copy of the shard map.
    NodeRowStatusTable(const Placement& placement, const ShardMap& map, Clock& clock)
        : self_(placement.self()), placement_(placement), map_(map), clock_(clock) {}

    void put(RaftNode node, const NodeRowStatus& news);
    /// Returns the oldest snapshot of all nodes that reported in the last ten seconds.
    Timestamp oldest_snapshot() const;
    /// Like oldest_snapshot(), but only for `nodes`. Returns 0 if one of them has not reported since this node started.
    Timestamp oldest_snapshot(const std::set<RaftNode>& nodes) const;
    /// Returns the index after which the Raft group's log must be retained, on this node too, because for some key
    /// range no replica has flushed the later entries yet. A node that has not reported since this node started counts
    /// as having flushed nothing.
    RaftIndex retain_after(std::uint64_t group) const;
    /// Returns whether the node needs the Raft group's log, because it stores or is receiving rows of that group.
    bool needs_group_log(RaftNode node, std::uint64_t group) const;
    /// Returns whether the node has applied the system Raft group's log up to `entry` and flushed the result to its
    /// store.
    bool has_written(RaftNode node, RaftIndex entry) const;
    /// Returns those of `nodes` that lag: they have not recently reported an applied index as high as the one in this
    /// node's own previous status report.
    std::set<RaftNode> behind(const std::set<RaftNode>& nodes) const;
    /// Returns whether the node has been silent for five minutes, after which its rows are re-replicated elsewhere.
    bool is_missing(RaftNode node) const;
    const ShardMap& shard_map() const { return map_; }

  private:
    static constexpr std::int64_t kLately = 10'000'000'000;
    static constexpr std::int64_t kMissing = 300'000'000'000;

    struct Received {
        NodeRowStatus news;
        std::int64_t at = 0;
        RaftIndex written(std::uint64_t group) const;
    };

    const RaftNode self_;
    const Placement& placement_;
    const ShardMap& map_;
    Clock& clock_;
    mutable std::mutex mutex_;
    std::map<RaftNode, Received> heard_;
    // This node's applied index at its previous report; under mutex_
    RaftIndex applied_before_ = 0;
};

}  // namespace aerolith

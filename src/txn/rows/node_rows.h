#pragma once

#include <memory>
#include <mutex>
#include <set>

#include "cluster/placement/placement_plan.h"
#include "runtime/scheduler.h"
#include "txn/rows/row_replicator.h"
#include "txn/rows/row_service.h"

namespace aerolith {

/// A cluster node's support for partial replication, where some rows are stored on only a subset of the nodes. Startup
/// order:
/// 1. Pass placement() to the system group's replica before it starts.
/// 2. Call connect(), and register handler() with the network as PeerService::kRows.
/// 3. Pass sources() and needed_elsewhere() to the transaction manager.
/// 4. Call start().
class NodeRows {
  public:
    /// `map` is this node's applied copy of the shard map, and must outlive this object.
    NodeRows(RaftNode self, const ShardMap& map, Clock& clock)
        : placement_(self), board_(placement_, map, clock) {}

    Placement& placement() { return placement_; }
    void connect(MvccStore& store, PeerNetwork& network, Replica& replica);
    const RowSources* sources() const { return sources_ ? &*sources_ : nullptr; }
    /// Sets RowSources::groups. REQUIRES: after connect(), and before any read.
    void set_groups(CommitGroups* groups) { sources_->groups = groups; }
    PeerHandler& handler() { return *service_; }
    void start(Scheduler& scheduler, RowReplicatorHost host);
    /// Stops the background work. Call it after all sessions have ended, and before the network and the LeaderClient
    /// stop.
    void stop();

    NodeRowStatusTable& board() { return board_; }
    /// Returns the oldest timestamp at which other nodes may still read from this node. Versions visible at or after it
    /// must be kept.
    Timestamp needed_elsewhere() const;
    /// Returns OK if `node`, which has applied the log up to index `applied`, may discard its rows to install a Raft
    /// snapshot. Returns 55000 if it has the only copy of some rows, and 57P03 while it still counts as a replica of
    /// some rows.
    Status may_lose_rows(RaftNode node, RaftIndex applied);
    /// Returns the index after which the Raft group's log must not be truncated, because some rows depend on the later
    /// entries.
    RaftIndex log_needed_behind(std::uint64_t group) const { return board_.retain_after(group); }
    /// Returns the view of the nodes from which the leader plans which nodes store which rows. `all` lists the cluster
    /// members known to the leader, and `able` those that are eligible for leadership.
    PlacementMembers members(std::set<RaftNode> all, std::set<RaftNode> able) const;

  private:
    Placement placement_;
    NodeRowStatusTable board_;
    std::optional<RowSources> sources_;
    std::unique_ptr<RowService> service_;
    std::unique_ptr<RowReplicator> maintenance_;
    std::unique_ptr<Service> service_thread_;
    std::mutex mutex_;
    std::set<RaftNode> to_write_off_;  // under mutex_
};

}  // namespace aerolith

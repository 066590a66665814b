#pragma once

#include <map>
#include <set>
#include <vector>

#include "cluster/placement/placement_members.h"
#include "cluster/raft/raft_types.h"
#include "cluster/signing/replication_mode.h"
#include "common/result.h"

namespace aerolith {

/// The state of one member of the cluster.
struct NodeHealth {
    bool is_reachable = true;   ///< connected, and neither quarantined nor proven faulty
    bool is_caught_up = true;   ///< has applied nearly all of the system group's log
    bool has_joined = true;     ///< is a voter or standby of the system group
    bool is_leaving = false;    ///< is being decommissioned
    bool is_in_service = true;  ///< is neither draining, quarantined nor proven faulty
    bool is_missing = false;    ///< has been silent for so long that its replicas are replaced
    NodeLabels labels{};
};

/// The state of one Raft group.
struct GroupHealth {
    std::uint64_t id = 0;
    RaftNode leader = 0;  ///< 0 if no reachable leader is known
    std::set<RaftNode> voters{};
    std::set<RaftNode> live{};       ///< the voters that are reachable and need no snapshot
    std::set<RaftNode> witnesses{};  ///< the voters that store no rows
    std::set<RaftNode> planned{};    ///< the voters that the group is moving to
    /// The nodes that can get a replica: they have the group's labels, and are not draining or leaving.
    std::set<RaftNode> eligible{};
    std::size_t replicas = 0;  ///< the option `replicas` of the group's tables; 0 if they have none
    std::size_t quorum = 0;
    bool is_copying = false;  ///< a reachable voter is still waiting for the rows
    bool is_vacant = false;   ///< has only the rows of dropped tables

    /// Returns how many more voters can fail, whichever they are, before the group's rows become unavailable. The
    /// result is negative if they are unavailable now.
    int fault_tolerance() const;
    bool is_down() const { return fault_tolerance() < 0; }
    /// Returns the first that applies of "vacant", "down", "under-replicated", "rebalancing" and "healthy".
    std::string_view state() const;
};

/// One node's view of the cluster at one point in time, from ClusterMembership::health(). Views, metrics, placement and
/// the safety checks of commands all read this model, so that they agree. See docs/operations/health.md.
struct ClusterHealth {
    ReplicationMode mode = ReplicationMode::kCrash;
    std::map<RaftNode, NodeHealth> nodes;
    /// The system group, followed by the commit groups that are neither lost nor deleted.
    std::vector<GroupHealth> groups;
    std::uint64_t convicted = 0;  ///< the number of members that are proven faulty

    /// Returns nullptr if there is no such group.
    const GroupHealth* find(std::uint64_t group) const;
    /// Returns the lowest GroupHealth::fault_tolerance() of the groups that are not vacant.
    int fault_tolerance() const;
    /// Returns the input from which the members of the commit groups are planned.
    PlacementMembers placement_members() const;
    /// Fails with 57P03 if the node that has this view cannot run statements. Otherwise returns a line for each commit
    /// group whose rows are unavailable.
    Result<std::string> check_ready() const;
    /// Fails with 55000 if some rows would be unavailable while `node` is stopped.
    Status check_stop(RaftNode node) const;
    /// Fails with 55000 if the groups of `node` could not move off it now.
    Status check_decommission(RaftNode node) const;
    /// Returns whether a commit group would lose rows, or its quorum, if the data of `node` were discarded.
    bool is_indispensable(RaftNode node) const;
    /// Returns the groups that keep a leaving node from being removed. They point into this object.
    std::vector<const GroupHealth*> groups_that_need(RaftNode node) const;
    /// Returns why groups_that_need() is not empty, as clauses for a message.
    std::string describe_needs(RaftNode node) const;
    /// Returns whether the group ends with its nodes, instead of moving off them.
    bool is_abandoned(const GroupHealth& group) const;
};

}  // namespace aerolith

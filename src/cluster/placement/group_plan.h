#pragma once

#include "cluster/placement/placement_members.h"
#include "cluster/shards/group_directory.h"
#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// The most commit groups that a cluster runs at a time.
inline constexpr std::size_t kMaxCommitGroups = 65'536;
/// Table options create groups only while the cluster has fewer than this, plus four for each node.
inline constexpr std::size_t kGroupsForTableOptions = 52;
/// The fewest members with which a group survives one crashed node, and one Byzantine node.
inline constexpr std::size_t kDefaultCopies = 3, kByzantineCopies = 4;

/// Returns `directory` with the groups and members that suit the nodes, changing as little as possible.
///
/// The default policy and each of `policies` get enough active groups to use all of their nodes; other groups drain.
/// The default is a copy on every node up to five nodes, and kDefaultCopies from six on. Byzantine mode goes over to
/// kByzantineCopies only if GroupDirectory::min_groups exceeds 1. The members of a group are in different regions, and
/// then zones, and all nodes have about the same number of groups. A policy gets no new group if no eligible node has its
/// labels, or if there are too many groups. A group that is down keeps its members. In byzantine mode, a group
/// never changes its policy, and has enough members for required_faults() even if they are not eligible.
GroupDirectory plan_groups(GroupDirectory directory, std::set<ReplicaPolicy> policies,
                           const PlacementMembers& nodes,
                           ReplicationMode mode = ReplicationMode::kCrash);

/// Returns the number of Byzantine nodes that a group with this policy must tolerate. `nodes` are the members of the
/// cluster that are not being decommissioned.
std::size_t required_faults(const ReplicaPolicy& policy, const std::set<RaftNode>& nodes,
                            const LabelsOfNodes& labels);

/// Returns the nodes of `among` that have the labels of the policy.
std::set<RaftNode> nodes_for_policy(const ReplicaPolicy& policy, std::set<RaftNode> among,
                                    const LabelsOfNodes& labels);

/// Returns whether byzantine mode lets a policy have a new group. A cluster that tolerates a fault gets no group that
/// tolerates none, unless the policy has such a group already. `nodes` excludes those that are leaving.
bool may_add_byzantine_group(const GroupDirectory& directory, const ReplicaPolicy& policy,
                             const std::set<RaftNode>& nodes, const LabelsOfNodes& labels);

}  // namespace aerolith

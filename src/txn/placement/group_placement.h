#pragma once

#include "cluster/membership/node_labels.h"
#include "cluster/shards/group_balance.h"

namespace aerolith {

class CancelToken;
class CommitGroups;
struct CommitGroupsHost;
struct PlacementChange;

/// Returns this node's applied GroupPlacement.
Result<GroupPlacement> read_group_placement(MvccStore& store, const ShardMap& map);

/// Returns whether, as far as this node knows, only the witness and nodes with the policy's labels receive the log.
Result<bool> has_only_allowed_members(const CommitGroupsHost& host, std::uint64_t group);

/// Calls `send`, which must have the leader execute `order` (PlacementChange::Kind::kAssign), and waits for the keys to
/// move. Fails with 57P03 if an index that had no rule does not reach a group of its non-default policy, because its
/// first rows would be stored on other nodes. Other moves continue in the background after a short wait.
Status assign_and_await(CommitGroups& groups, const PlacementChange& order,
                        const std::function<Status()>& send, CancelToken& cancel);

/// The nodes that store a ShardAssignment::Slice, as shown to operators.
struct SliceReplicas {
    struct Holder {
        RaftNode node = 0;
        std::string_view state;  ///< "backfilling", "complete" or "leaving"
    };
    KeySpan span;
    std::uint32_t replicas = 0;  ///< replication factor; 0: all eligible nodes
    std::vector<Holder> holders;
    NodeLabels labels{};  ///< labels that a node must have to store the slice
    /// False for the keys between the indexes with rules, which include the tables from before `cluster init`.
    bool has_rule = true;
};

/// Returns, in key order, the nodes that store, receive or give up each slice that has a non-default policy.
Result<std::vector<SliceReplicas>> list_slice_replicas(CommitGroups& groups);

}  // namespace aerolith

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>

#include <map>
#include "cluster/raft/raft_types.h"
#include "cluster/shards/shard_map.h"
#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// The inputs for deciding the members of the Raft groups.
struct MemberPlan {
    std::set<RaftNode> nodes;  ///< all members of the cluster
    std::set<RaftNode> able;   ///< nodes eligible for new replicas
    /// The members of the commit groups that do not use all nodes.
    std::map<std::uint64_t, std::set<RaftNode>> group_members{};
    std::set<RaftNode> leaving{};      ///< the nodes that are being decommissioned
    std::set<RaftNode> unreachable{};  ///< the nodes that are not connected
};

/// Returns the nodes that should be the group's voters. `present` is the current configuration, whose voters stay
/// if none of the planned members is left.
std::set<RaftNode> target_voters(std::uint64_t group, const MemberPlan& plan,
                                 const RaftConfiguration& present);

/// Returns whether the reachable voters would be a quorum of `present` without the voter `node`. If not, the group could
/// not commit that configuration, nor anything after it.
bool keeps_quorum_without(RaftNode node, const RaftConfiguration& present, const MemberPlan& plan,
                          ReplicationMode mode);

/// One step in reconfiguring a Raft group.
struct MemberChange {
    enum class Kind : std::uint8_t {
        kAdd,       ///< add the node as a spare, which gets no log
        kPromote,   ///< make the node a voter
        kDemote,    ///< make the node a standby, which gets the log but has no vote
        kRetire,    ///< stop sending the log to a standby, once it knows that it has no vote
        kHandOver,  ///< transfer leadership to the node
        kRemove,
    };
    Kind kind = Kind::kAdd;
    RaftNode node = 0;
    bool operator==(const MemberChange&) const = default;
};

/// Returns the next step towards a Raft configuration that consists of the voters `target`, or `nullopt` if no step is
/// possible now. A node is a spare only while it joins or leaves. `self` is the leader. `may_go` returns whether a node
/// that has left the cluster may be removed from the group.
std::optional<MemberChange> next_change(const RaftConfiguration& present, RaftNode self,
                                        const MemberPlan& plan, const std::set<RaftNode>& target,
                                        const std::function<bool(RaftNode)>& may_go);

}  // namespace aerolith

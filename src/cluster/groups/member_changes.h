#pragma once

#include "cluster/placement/log_members.h"
#include "cluster/replica/raft_replica.h"

namespace aerolith {

/// Reconfigures the Raft groups that this node leads, one change at a time, so that each group's log goes to the nodes
/// that need it (placement/log_members.h). Not thread-safe.
class MemberChanges {
  public:
    /// Returns whether the node may be removed from the group now.
    using MayGo = std::function<bool(const RaftReplica& group, RaftNode node)>;
    /// Returns whether the node has reported that it has stored the system group's log up to `entry`.
    using HasWritten = std::function<bool(RaftNode node, RaftIndex entry)>;

    MemberChanges(MayGo may_go, HasWritten has_written)
        : may_go_(std::move(may_go)), has_written_(std::move(has_written)) {}

    /// Starts the next configuration change, unless one is in progress. `applied` is the system group's applied index,
    /// read no earlier than `needs` was computed.
    void advance(RaftReplica& replica, const LogNeeds& needs, RaftIndex applied);

  private:
    struct Group {
        std::shared_ptr<std::atomic<bool>> is_changing = std::make_shared<std::atomic<bool>>(false);
        /// For each node that no longer needs the group's log, the system group's log index since which that holds
        std::map<RaftNode, RaftIndex> unneeded;
    };

    const MayGo may_go_;
    const HasWritten has_written_;
    std::map<std::uint64_t, Group> groups_;
};

}  // namespace aerolith

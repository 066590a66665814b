#pragma once

#include "cluster/placement/member_change.h"
#include "cluster/replica/raft_replica.h"

namespace aerolith {

/// Reconfigures the Raft groups that this node leads, one change at a time, so that each group's log goes to the nodes
/// that need it (placement/member_change.h). Not thread-safe.
class MemberChanges {
  public:
    /// Returns whether the node may be removed from the group now.
    using MayGo = std::function<bool(const RaftReplica& group, RaftNode node)>;

    explicit MemberChanges(MayGo may_go) : may_go_(std::move(may_go)) {}

    /// Starts the next configuration change, unless one is in progress.
    void advance(RaftReplica& replica, const MemberPlan& plan);

  private:
    struct Group {
        std::shared_ptr<std::atomic<bool>> is_changing = std::make_shared<std::atomic<bool>>(false);
    };

    const MayGo may_go_;
    std::map<std::uint64_t, Group> groups_;
};

}  // namespace aerolith

#pragma once

#include "cluster/membership/cluster_membership.h"
#include "cluster/placement/system_voters.h"

namespace aerolith {

/// Reconfigures a system group that uses standbys (placement/system_voters.h), one change at a time, while this node
/// leads it. Not thread-safe.
class VoterBalancer {
  public:
    /// Returns whether the node has applied nearly as much of the system group's log as this node.
    using IsCaughtUp = std::function<bool(RaftNode)>;

    VoterBalancer(RaftReplica& system, const ClusterMembership& membership, MvccStore& store,
                  PeerNetwork& network, IsCaughtUp is_caught_up)
        : replica_(system),
          membership_(membership),
          store_(store),
          network_(network),
          is_caught_up_(std::move(is_caught_up)) {}

    /// Starts the next change, if one is due. Call periodically. Fails if the store cannot be read.
    Status run();

  private:
    /// Returns the state of every member, and updates down_at_.
    Result<VoterCandidates> observe();

    RaftReplica& replica_;
    const ClusterMembership& membership_;
    MvccStore& store_;
    PeerNetwork& network_;
    const IsCaughtUp is_caught_up_;
    std::map<RaftNode, Deadline> down_at_;  // when each disconnected node starts to count as down
    std::shared_ptr<std::atomic<bool>> is_changing_ = std::make_shared<std::atomic<bool>>(false);
};

}  // namespace aerolith

#pragma once

#include "cluster/membership/cluster_membership.h"

namespace aerolith {

/// Completes the removal of the nodes that are being decommissioned, while this node leads the system group. The only
/// durable state is NodeAdminState::decommissioning, so the next leader continues the work. Not thread-safe.
class Decommissioner {
  public:
    Decommissioner(RaftReplica& system, ClusterMembership& membership)
        : replica_(system), membership_(membership) {}

    /// Removes each leaving node that no group needs, and updates the jobs of kind "node removal". CANCEL JOB returns
    /// the node to service. Call periodically. May block on calls to other nodes; the next call retries after a failure.
    Status run();

  private:
    struct Removal {
        explicit Removal(RaftNode node);

        CancelToken cancel;
        Job job;
        std::size_t total = 0;  // the most groups that have needed the node
    };

    Status advance(RaftNode node, Removal& removal);

    RaftReplica& replica_;
    ClusterMembership& membership_;
    std::map<RaftNode, Removal> removals_;
};

}  // namespace aerolith

#pragma once

#include "cluster/groups/leader_balancer.h"
#include "cluster/membership/cluster_administration.h"
#include "cluster/membership/decommissioner.h"
#include "cluster/membership/voter_balancer.h"

namespace aerolith {

/// A node's part in managing the cluster: its membership, and the background work that changes the members and the
/// leaders of the Raft groups. The server and the simulator both run it. Thread-safe.
class ClusterManager {
  public:
    /// The arguments, except the copied ones, must outlive this object.
    ClusterManager(NodeConfiguration configuration, ReplicaGroups& groups, MvccStore& store,
                   PeerNetwork& network, Clock& clock, const MembershipHost& host);

    /// Starts the background work. `after_round` runs on its thread, five times a second.
    void start(
        Scheduler& scheduler, std::function<void()> after_round = [] {});
    /// REQUIRES: the replicas and the network have been stopped, because the work can be waiting for them.
    void stop() { service_.reset(); }

    /// Must be registered as the handler of PeerService::kMembers.
    ClusterMembership& membership() { return membership_; }
    ClusterAdministration administration(bool is_operator = false) {
        return {groups_, membership_, governance_, is_operator};
    }

  private:
    ReplicaGroups& groups_;
    Governance governance_;
    ClusterMembership membership_;
    VoterBalancer voters_;
    Decommissioner removals_;
    LeaderBalancer leaders_;
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith

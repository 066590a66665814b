#include "cluster/membership/cluster_manager.h"

namespace aerolith {

ClusterManager::ClusterManager(NodeConfiguration configuration, ReplicaGroups& groups,
                               MvccStore& store, PeerNetwork& network, Clock& clock,
                               const MembershipHost& host)
    : groups_(groups),
      governance_(configuration, groups.system(), store, network, clock),
      membership_(std::move(configuration), groups, store, network, governance_, host),
      voters_(groups.system(), membership_, store, network,
              [progress_of = host.progress_of](RaftNode node) {
                  return progress_of(node).is_caught_up;
              }),
      removals_(groups.system(), membership_),
      leaders_(
          groups, store,
          [&network, is_shutting_down = host.is_shutting_down](RaftNode node) {
              return network.connected(node) && !is_shutting_down(node);
          },
          [this](RaftNode node) { return membership_.may_lead(node); }, clock) {}

void ClusterManager::start(Scheduler& scheduler, std::function<void()> after_round) {
    service_ = scheduler.start_service({"members", {}, std::chrono::milliseconds(200)},
                                       [this, after_round = std::move(after_round)] {
                                           membership_.run();
                                           (void)voters_.run();  // the next round retries
                                           (void)governance_.approve_configured_peers();
                                           (void)removals_.run();
                                           leaders_.run();
                                           after_round();
                                           return false;
                                       });
}

}  // namespace aerolith

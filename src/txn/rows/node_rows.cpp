#include "txn/rows/node_rows.h"

#include "cluster/membership/cluster_membership.h"

namespace aerolith {

void NodeRows::start(Scheduler& scheduler, PeerNetwork& network, ReplicaGroups& groups,
                     std::function<Timestamp()> oldest_snapshot) {
    constexpr std::chrono::milliseconds kInterval{200};
    auto broadcast = [this, &network, &groups, oldest = std::move(oldest_snapshot)] {
        const RaftReplica& system = groups.system();
        NodeRowStatus status{system.applied_index(), oldest()};
        for (const auto& replica : groups.all()) {
            if (replica->is_dormant()) continue;
            if (replica->is_suspended() || replica->needs_state())
                status.suspended_groups.insert(replica->group());
            if (replica->is_witness()) status.witnessed_groups.insert(replica->group());
        }
        status.load = own_node_load();
        const RaftConfiguration members = system.status().configuration;
        board_.set_tolerated_faults(max_faulty_voters(system.replication(), count_voters(members)));
        set_peer_load(board_.peer_load());
        board_.publish(status, members, network);
        return false;
    };
    broadcast_ = scheduler.start_service({"rows", {}, kInterval}, std::move(broadcast));
}

Timestamp NodeRows::needed_elsewhere() const {
    return sources_.groups ? board_.oldest_snapshot() : Timestamp{UINT64_MAX};
}

NodeProgress NodeRows::progress_of(RaftNode node) const {
    NodeRowStatus status = board_.last_of(node);
    return {board_.is_caught_up(node), std::move(status.suspended_groups),
            std::move(status.witnessed_groups), board_.is_missing(node)};
}

}  // namespace aerolith

#include "txn/rows/node_rows.h"

#include "cluster/groups/replica_groups.h"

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
        board_.publish(status, system.status().configuration, network);
        return false;
    };
    broadcast_ = scheduler.start_service({"rows", {}, kInterval}, std::move(broadcast));
}

Timestamp NodeRows::needed_elsewhere() const {
    return sources_.groups ? board_.oldest_snapshot() : Timestamp{UINT64_MAX};
}

PlacementMembers NodeRows::members(std::set<RaftNode> all, std::set<RaftNode> able) const {
    std::erase_if(able, [this](RaftNode node) { return board_.is_missing(node); });
    std::set<RaftNode> behind = board_.behind(all);
    return {std::move(all), std::move(able), {}, std::move(behind)};
}

}  // namespace aerolith

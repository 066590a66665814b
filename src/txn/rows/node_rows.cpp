#include "txn/rows/node_rows.h"

#include "cluster/replica/raft_replica.h"

namespace aerolith {

void NodeRows::start(Scheduler& scheduler, PeerNetwork& network, const RaftReplica& system,
                     std::function<Timestamp()> oldest_snapshot) {
    constexpr std::chrono::milliseconds kInterval{200};
    auto broadcast = [this, &network, &system, oldest = std::move(oldest_snapshot)] {
        const NodeRowStatus status{system.applied_index(), oldest()};
        board_.put(system.self(), status);
        for (const RaftMember& member : system.status().configuration)
            if (member.id != system.self() && network.connected(member.id))
                network.send(member.id, PeerService::kRows, encode_rows_message(status));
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

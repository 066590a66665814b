// Checks that commit groups recover from sequences of faults that random seeds rarely produce.
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/scripted_cluster.h"

namespace aerolith::sim {
namespace {

/// Sets the replication factor of the scripts' table.
void set_replication_factor(ScriptedCluster& cluster, std::uint32_t replicas) {
    (void)cluster.join(cluster.spawn(1, [&cluster, replicas](Transaction& transaction) {
        const KeySpan keys = keys_of_index(ScriptedCluster::kTable);
        PlacementChange change;
        change.spans = {{keys.start, keys.end}};
        change.replicas = replicas;
        change.index = ScriptedCluster::kTable;
        return cluster.at(1).place(change, transaction.session().cancel());
    }));
}

// The only voter of a new group learns of the group from a snapshot of the system group, which has none of its rows.
void miss_creation_of_group(ScriptedCluster& cluster) {
    constexpr RaftNode kVoter = 3;
    cluster.move_leader(kSystemGroup + 1, 1);
    cluster.network().isolate(kVoter, 3);
    set_replication_factor(cluster, 1);
    GroupId group = 0;
    cluster.run_until("a group with only the isolated voter", [&] {
        for (const auto& replica : cluster.at(1).groups().all())
            if (const RaftConfiguration members = replica->status().configuration;
                count_voters(members) == 1 && is_voter(members, kVoter))
                group = replica->group();
        return group != 0;
    });
    RaftReplica& system = cluster.at(1).replica();
    const RaftIndex created = system.applied_index();
    cluster.run_until("the truncation of the log", [&] {
        system.set_kept_bytes(256);
        cluster.at(1).flush();
        return system.status().first_index > created;
    });
    cluster.network().heal();
    cluster.run_until("a leader of the new group",
                      [&] { return cluster.leader(group) != nullptr; });
}

}  // namespace

bool run_recovery_scenarios() {
    const auto passes = [](std::string_view name, void (*script)(ScriptedCluster&)) {
        ScriptedCluster cluster(1, 3, 1);
        script(cluster);
        fmt::print("{}: {}\n", name, cluster.failure().empty() ? "recovers" : cluster.failure());
        return cluster.failure().empty();
    };
    return passes("missed creation of a group", miss_creation_of_group);
}

}  // namespace aerolith::sim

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

// While a writer's node is cut off, another transaction gets the lock with which it could rewrite the table.
void lose_table_lock(ScriptedCluster& cluster) {
    cluster.move_leader(kSystemGroup + 1, 1);
    const std::string key = cluster.key_in(kSystemGroup + 1);
    enum class Stage { kWriting, kIdle, kReading };
    const auto stage = std::make_shared<Stage>();
    const auto writer =
        cluster.spawn(3, [&cluster, key, stage](Transaction& transaction) -> Status {
            TRY(ScriptedCluster::increment(transaction, key));
            for (*stage = Stage::kIdle; *stage == Stage::kIdle && cluster.failure().empty();)
                ScriptedCluster::pass_simulated_time(std::chrono::milliseconds(10));
            TRY(transaction.begin_statement());
            return {};
        });
    cluster.run_until("the write", [&] { return *stage == Stage::kIdle; });
    cluster.network().isolate(3, 3);
    cluster.must(1, [](Transaction& transaction) -> Status {
        TRY(transaction.lock_relation(ScriptedCluster::kTable, RelationLockMode::kAccessExclusive));
        return {};
    });
    cluster.network().heal();
    const RaftIndex applied = cluster.at(1).replica().applied_index();
    cluster.run_until("the log",
                      [&] { return cluster.at(3).replica().applied_index() >= applied; });
    *stage = Stage::kReading;
    if (cluster.join(writer) ||
        (*writer && (*writer)->error().state() != SqlState::kSerializationFailure))
        cluster.fail("the writer's next statement has not failed with 40001");
}

}  // namespace

bool run_recovery_scenarios() {
    const auto passes = [](std::string_view name, void (*script)(ScriptedCluster&)) {
        ScriptedCluster cluster(1, 3, 1);
        script(cluster);
        fmt::print("{}: {}\n", name, cluster.failure().empty() ? "recovers" : cluster.failure());
        return cluster.failure().empty();
    };
    return passes("missed creation of a group", miss_creation_of_group) &&
           passes("lost table lock", lose_table_lock);
}

}  // namespace aerolith::sim

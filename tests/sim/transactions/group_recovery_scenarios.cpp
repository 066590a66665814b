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

/// Makes node 1 truncate the system group's log beyond its present applied index, which is returned.
RaftIndex truncate_log(ScriptedCluster& cluster) {
    RaftReplica& system = cluster.at(1).replica();
    const RaftIndex applied = system.applied_index();
    cluster.run_until("the truncation of the log", [&] {
        system.set_kept_bytes(256);
        cluster.at(1).flush();
        return system.status().first_index > applied;
    });
    return applied;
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
    (void)truncate_log(cluster);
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

/// Updates the row three times, and lets node 1 remove the old versions. Returns a timestamp before the updates.
Timestamp overwrite_and_collect(ScriptedCluster& cluster, const std::string& key) {
    cluster.must(1, ScriptedCluster::update({key}));
    const Timestamp before = cluster.at(1).transactions().visible();
    for (int i = 0; i < 3; ++i) cluster.must(1, ScriptedCluster::update({key}));
    const Timestamp after = cluster.at(1).transactions().visible();
    cluster.at(1).flush();
    cluster.run_until("garbage collection", [&] {
        cluster.at(1).collect();
        return cluster.at(1).store().horizon() >= after;
    });
    return before;
}

void expect_too_old(ScriptedCluster& cluster, RaftNode gateway, ScriptedCluster::Body body) {
    const auto reader = cluster.spawn(gateway, std::move(body));
    if (cluster.join(reader) ||
        (*reader && (*reader)->error().state() != SqlState::kSnapshotTooOld))
        cluster.fail("the read of removed versions has not failed with 72000");
}

// A group's leader crashes between a compaction and the next flush. A lagging archive must notice its gap.
void crash_after_compaction(ScriptedCluster& cluster) {
    cluster.move_leader(kSystemGroup + 1, 1);
    const Timestamp from = overwrite_and_collect(cluster, cluster.key_in(kSystemGroup + 1));
    cluster.restart(1);
    cluster.move_leader(kSystemGroup, 2);
    cluster.move_leader(kSystemGroup + 1, 1);
    expect_too_old(cluster, 2, [&cluster, from](Transaction& transaction) -> Status {
        const Timestamp to = TRY(transaction.begin_statement()).timestamp;
        return cluster.at(2).transactions().rows().scan_changes(
            from, to, [](const VersionLife&) { return Status(); }, transaction.session().cancel());
    });
}

// A node that has removed no versions installs a snapshot from one that has.
void install_compacted_snapshot(ScriptedCluster& cluster) {
    cluster.move_leader(kSystemGroup + 1, 1);
    cluster.network().isolate(3, 3);
    const Timestamp past =
        overwrite_and_collect(cluster, keys_of_index(kCatalogIndexIds[0]).start + "row");
    const RaftIndex applied = truncate_log(cluster);
    cluster.at(2).collect();
    cluster.network().heal();
    cluster.run_until("the snapshot",
                      [&] { return cluster.at(3).replica().applied_index() >= applied; });
    expect_too_old(cluster, 3, [past](Transaction& transaction) -> Status {
        TRY(transaction.snapshot_as_of(past));
        return {};
    });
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
           passes("lost table lock", lose_table_lock) &&
           passes("crash after a compaction", crash_after_compaction) &&
           passes("snapshot of a compacted store", install_compacted_snapshot);
}

}  // namespace aerolith::sim

#include "backup/salvage/salvage.h"

#include "backup/salvage/salvage_groups.h"
#include "cluster/commands/group_commit.h"
#include "cluster/membership/replication_mode_change.h"
#include "cluster/replica/raft_storage.h"
#include "cluster/state/group_entry_checker.h"
#include "cluster/state/state_machine.h"
#include "ddl/organizations/commit_rules.h"
#include "txn/group_leader/leader_records.h"

namespace aerolith {
namespace {

/// Returns the entries after the applied index; none if the state is a snapshot that the log does not continue.
std::vector<LogRecord> entries_after(const AppliedState& applied, std::uint64_t group,
                                     const RaftPersisted& log) {
    std::vector<LogRecord> entries;
    if (log.first_index > applied.index + 1) return entries;
    RaftIndex index = log.first_index;
    for (const RaftEntry& entry : log.entries) {
        if (index == applied.index && entry.term != applied.term) break;
        if (index > applied.index)
            entries.push_back({record_kind(entry.kind), group, index, entry.term,
                               entry.data ? std::string_view(*entry.data) : std::string_view()});
        ++index;
    }
    return entries;
}

/// REQUIRES: the log of the system group, which creates the others, is applied.
Status apply_commit_groups(const std::map<std::uint64_t, RecoveredLog>& logs, MvccStore& store) {
    const auto mode = TRY(read_mode_change(store));
    for (const auto& [group, log] : logs) {
        if (group == kSystemGroup || !TRY(stores_group_rows(store, group))) continue;
        StateMachine machine(group, store);
        TRY(machine.load());
        for (LogRecord entry : entries_after(machine.applied(), group, log.persisted)) {
            const GroupEntryVerdict verdict = TRY(check_group_entry(
                store, entry, mode ? mode->changes : 0, are_valid_leader_records));
            if (!verdict.is_final()) break;
            entry.data = verdict.entry;
            TRY(machine.apply({&entry, 1}));
        }
    }
    return {};
}

Status erase_cluster_state(MvccStore& store, const SalvagedLog& salvaged) {
    using namespace state_names;
    ApplyBatch batch(store, false);
    for (const std::string_view names : {kAppliedPrefix,    kShardPrefix,      kMemberPrefix,
                                         kEvidencePrefix,   kAdminStatePrefix, kLabelsPrefix,
                                         kVersion,          kReplication,      kGroupPrefix,
                                         kDigestsPrefix,    kUnloggedLoad,     kSnapshotInstalled,
                                         kCommitSlotPrefix, kTableLocksPrefix, kLocksDroppedPrefix,
                                         kRepairPrefix,     kMemberKeyPrefix,  kLockTracesPrefix,
                                         kApprovals,        kEnrolment,        kFirstStatePrefix})
        batch.erase_states(names);
    batch.put_state(applied(kSystemGroup), encode_applied({salvaged.index, salvaged.commit}));
    TRY(batch.commit());
    return store.engine().flush();
}

}  // namespace

Result<SalvagedLog> salvage_member(std::string cluster, MvccStore& store, LogStore& log,
                                   const std::optional<RecoveryPoint>& point,
                                   bool keeps_uncertain) {
    if (std::string had; TRY(store.get_state(state_names::kTakeover, had)))
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot salvage this node: it was installing a snapshot and its data is "
                     "incomplete")
            .hint("Use another surviving node, or restore a backup.");
    std::map<std::uint64_t, RecoveredLog> logs = TRY(recover_logs(log));
    // The key is not used: the replicated state has those that verify the commits.
    const auto verifier = std::make_shared<NodeSignatures>(SigningKey::from_seed({}));
    StateMachine machine(kSystemGroup, store,
                         {.cluster = std::move(cluster), .signatures = verifier});
    machine.set_catalog_hooks({{}, {}, {}, make_commit_authority});
    TRY(machine.load());
    const std::vector<LogRecord> entries =
        entries_after(machine.applied(), kSystemGroup, logs[kSystemGroup].persisted);
    for (const LogRecord& entry : entries) TRY(machine.apply({&entry, 1}));
    const AppliedState& applied = machine.applied();
    SalvagedLog salvaged{applied.index, applied.term, applied.commit, {}};
    if (TRY(stored_commit_groups(store)) > 0) {
        TRY(apply_commit_groups(logs, store));
        TRY(salvage_commit_groups(store, logs, point, keeps_uncertain, salvaged));
    }
    TRY(erase_cluster_state(store, salvaged));
    return salvaged;
}

}  // namespace aerolith

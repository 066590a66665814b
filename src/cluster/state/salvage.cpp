#include "cluster/state/salvage.h"

#include "cluster/commands/group_commit.h"
#include "cluster/commands/parts.h"
#include "cluster/replica/raft_storage.h"
#include "cluster/state/salvage_groups.h"
#include "cluster/state/state_machine.h"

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

/// Compares digests, because an uncommitted part may occupy the index of the part that the entry names.
Result<bool> has_parts_of(const LogRecord& entry, MvccStore& store, const Placement& placement) {
    if (entry.kind != LogRecordKind::kEntry || entry.data.empty() || drops_parts(entry.data))
        return true;
    std::string body;
    for (const PartRef& part : TRY(needed_parts(entry.data, &placement))) {
        if (!TRY(store.get_state(state_names::part(part.group, part.index), body))) return false;
        ByteReader reader(body);
        if (digest_of(TRY(StagePart::decode(reader)).writes) != part.digest) return false;
    }
    return true;
}

/// The logs of the other groups contain only transaction parts, which have no effect until a commit names them.
Status stage_parts(const std::map<std::uint64_t, RecoveredLog>& logs, MvccStore& store) {
    for (const auto& [group, log] : logs) {
        const auto is_part = [](const RaftEntry& entry) {
            return entry.data && entry.data->starts_with(ByteWriter().put(StagePart::kId).take());
        };
        if (group == kSystemGroup || std::ranges::none_of(log.persisted.entries, is_part)) continue;
        StateMachine machine(group, store);
        TRY(machine.load());
        AppliedState applied = machine.applied();
        // The entry that created this group has not been applied yet.
        if (applied.index == 0) applied = {.index = log.persisted.first_index - 1};
        for (const LogRecord& entry : entries_after(applied, group, log.persisted))
            TRY(machine.apply({&entry, 1}));
    }
    return {};
}

/// REQUIRES: the log of the system group, which creates the others, is applied.
Status apply_commit_groups(const std::map<std::uint64_t, RecoveredLog>& logs, MvccStore& store) {
    for (const auto& [group, log] : logs) {
        if (group == kSystemGroup || !TRY(stores_group_rows(store, group))) continue;
        StateMachine machine(group, store);
        TRY(machine.load());
        for (const LogRecord& entry : entries_after(machine.applied(), group, log.persisted))
            TRY(machine.apply({&entry, 1}));
    }
    return {};
}

Status erase_cluster_state(MvccStore& store, const SalvagedLog& salvaged) {
    using namespace state_names;
    ApplyBatch batch(store, false);
    for (const std::string_view names :
         {kAppliedPrefix, kShardMap, kMemberPrefix, kEvidencePrefix, kAdminStatePrefix,
          kLabelsPrefix, kVersion, kReplication, kPartPrefix, kDigestsPrefix, kPlacedPrefix,
          kPlacesChanged, kLostRows, kCommitSlotPrefix, kTableLocksPrefix, kLocksDroppedPrefix})
        batch.erase_states(names);
    batch.put_state(applied(kSystemGroup), encode_applied({salvaged.index, salvaged.commit}));
    TRY(batch.commit());
    return store.engine().flush();
}

}  // namespace

Result<SalvagedLog> salvage_member(RaftNode self, MvccStore& store, LogStore& log,
                                   const std::optional<RecoveryPoint>& point) {
    if (std::string had; TRY(store.get_state(state_names::kTakeover, had)))
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot salvage this node: it was installing a snapshot and its data is "
                     "incomplete")
            .hint("Use another surviving node, or restore a backup.");
    std::map<std::uint64_t, RecoveredLog> logs = TRY(recover_logs(log));
    TRY(stage_parts(logs, store));
    Placement placement(self);
    StateMachine machine(kSystemGroup, store);
    machine.set_placement(&placement);
    TRY(machine.load());
    const std::vector<LogRecord> entries =
        entries_after(machine.applied(), kSystemGroup, logs[kSystemGroup].persisted);
    std::size_t done = 0;
    for (; done < entries.size() && TRY(has_parts_of(entries[done], store, placement)); ++done)
        TRY(machine.apply({&entries[done], 1}));
    const AppliedState& applied = machine.applied();
    SalvagedLog salvaged{applied.index, applied.term, applied.commit, entries.size() - done};
    const auto ranges = placement.ranges();
    for (const PlacedRange& range : *ranges)
        if (!placement.serves(range.span, applied.commit)) salvaged.missing.push_back(range.span);
    ApplyBatch partial(store, false);
    for (const KeySpan& span : salvaged.missing) partial.drop_span(span);
    TRY(partial.commit());
    if (TRY(stored_commit_groups(store)) > 0) {
        TRY(apply_commit_groups(logs, store));
        TRY(salvage_commit_groups(store, point, salvaged));
    }
    TRY(erase_cluster_state(store, salvaged));
    return salvaged;
}

}  // namespace aerolith

#include "cluster/salvage.h"

#include "cluster/commands/parts.h"
#include "cluster/raft_storage.h"
#include "cluster/state_machine.h"

namespace aerolith {
namespace {

/// None when the state came from another member, and the log does not go on from it.
std::vector<LogRecord> entries_behind(const AppliedState& applied, std::uint64_t group,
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

/// A part that was never committed may lie in the place of the one that is named.
Result<bool> has_parts_of(const LogRecord& entry, MvccStore& store, const Placement& placement) {
    if (entry.kind != LogRecordKind::kEntry || entry.data.empty() || drops_parts(entry.data))
        return true;
    std::string body;
    for (const PartName& part : TRY(needed_parts(entry.data, &placement))) {
        if (!TRY(store.get_state(state_names::part(part.group, part.index), body))) return false;
        ByteReader reader(body);
        if (digest_of(TRY(StagePart::decode(reader)).writes) != part.digest) return false;
    }
    return true;
}

/// The logs of these groups have nothing but parts, which do nothing by themselves.
Status stage_parts(const std::map<std::uint64_t, RecoveredLog>& logs, MvccStore& store) {
    for (const auto& [group, log] : logs) {
        if (group == kLocalGroup) continue;
        StateMachine machine(group, store);
        TRY(machine.load());
        AppliedState applied = machine.applied();
        // An entry that is yet to be applied has made the group.
        if (applied.index == 0) applied = {.index = log.persisted.first_index - 1};
        for (const LogRecord& entry : entries_behind(applied, group, log.persisted))
            TRY(machine.apply({&entry, 1}));
    }
    return {};
}

Status forget_cluster(MvccStore& store, const SalvagedLog& salvaged) {
    using namespace state_names;
    ApplyBatch batch(store, false);
    for (const KeySpan& span : salvaged.missing) batch.drop_span(span);
    for (const std::string_view names :
         {kAppliedPrefix, kShardMap, kMemberPrefix, kEvidencePrefix, kStandingPrefix, kLabelsPrefix,
          kVersion, kReplication, kPartPrefix, kDigestsPrefix, kPlacedPrefix, kPlacesChanged,
          kLostRows, kCommitSlotPrefix, kTableLocksPrefix})
        batch.erase_states(names);
    batch.put_state(applied(kLocalGroup), encode_applied({salvaged.index, salvaged.commit}));
    TRY(batch.commit());
    return store.engine().flush();
}

}  // namespace

Result<SalvagedLog> salvage_member(RaftNode self, MvccStore& store, LogStore& log) {
    if (std::string had; TRY(store.get_state(state_names::kTakeover, had)))
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "this node was being given the rows of another, and does not have them all")
            .hint("Take another survivor, or restore a backup.");
    std::map<std::uint64_t, RecoveredLog> logs = TRY(recover_logs(log));
    TRY(stage_parts(logs, store));
    Placement placement(self);
    StateMachine machine(kLocalGroup, store);
    machine.set_placement(&placement);
    TRY(machine.load());
    const std::vector<LogRecord> entries =
        entries_behind(machine.applied(), kLocalGroup, logs[kLocalGroup].persisted);
    std::size_t done = 0;
    for (; done < entries.size() && TRY(has_parts_of(entries[done], store, placement)); ++done)
        TRY(machine.apply({&entries[done], 1}));
    const AppliedState& applied = machine.applied();
    SalvagedLog salvaged{applied.index, applied.term, applied.commit, entries.size() - done};
    const auto ranges = placement.ranges();
    for (const PlacedRange& range : *ranges)
        if (!placement.serves(range.span, applied.commit)) salvaged.missing.push_back(range.span);
    TRY(forget_cluster(store, salvaged));
    return salvaged;
}

}  // namespace aerolith

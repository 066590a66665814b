// How the replica of a commit group applies the entries of byzantine mode; see docs/internals/byzantine-groups.md.
#include "cluster/replica/raft_replica.h"
#include "cluster/state/checked_share.h"
#include "cluster/state/group_entry_checker.h"

namespace aerolith {

/// The log decides which entries are checked, because a node can apply them after a change of mode.
bool RaftReplica::must_check_entries() const {
    if (group() == kSystemGroup || committed_.empty() || is_witness()) return false;
    if (gate_.is_byzantine_mode()) return true;
    if (mode_changes() == 0) return false;
    const auto epoch = read_checked_epoch(store_, group());
    return !epoch.ok() || *epoch || std::ranges::any_of(committed_, [](const RaftCommitted& each) {
        return begins_entry_checks(*each.entry.data);
    });
}

void RaftReplica::apply_checked_entries() {
    using Kind = GroupEntryVerdict::Kind;
    if (is_applying_ || !must_check_entries()) return;
    const std::lock_guard lock(applying_);
    std::size_t done = 0;
    for (const std::size_t ready = certified_entries(); done < ready; ++done) {
        const auto& [index, entry] = committed_[done];
        if (index <= machine_.applied().index) continue;
        LogRecord record{record_kind(entry.kind), group(), index, entry.term, *entry.data};
        const Result<GroupEntryVerdict> verdict = check_group_entry(
            store_, record, mode_changes(), options_.check_leader_records, guards());
        if (!verdict.ok()) stop_node(verdict.error());
        if (verdict->kind == Kind::kNeedsSnapshot) {
            recovery_.raise_min_index(index);
            ask_for_state();
        }
        if (!verdict->is_final()) break;
        record.data = verdict->entry;
        awaits_files_ = !machine_.prepare_files(record.data);
        if (awaits_files_) break;
        announcer_.begin_apply();
        is_applying_ = true;
        machine_.apply_or_stop({&record, 1}, heads());
        is_applying_ = false;
        applied_index_.store(index);
        if (verdict->kind == Kind::kRejected)
            depose(entry.term, "it logged an entry that the members rejected");
        if (verdict->offence) gate_.attestations().accuse_entry(index, *verdict->offence);
        proposals_.applied(index, entry.term, verdict->kind == Kind::kRejected);
    }
    committed_.erase(committed_.begin(), committed_.begin() + static_cast<std::ptrdiff_t>(done));
}

}  // namespace aerolith

#include "backup/salvage/salvage_groups.h"

#include "backup/salvage/tail_votes.h"
#include "cluster/replica/raft_replica.h"
#include "cluster/shards/group_ownership.h"
#include "cluster/snapshots/erased_indexes.h"
#include "cluster/state/applied_state.h"
#include "cluster/state/state_names.h"
#include "storage/mvcc/history_reader.h"
#include "txn/cleanup/slot_holds.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith {
namespace {

struct RecoverableGroup {
    GroupOwnership state;
    Timestamp frontier;  ///< see LogTail::frontiers
};
using RecoverableGroups = std::map<GroupId, RecoverableGroup>;

/// Returns the groups with keys whose logs are known to reach the recovery point.
Result<RecoverableGroups> find_recoverable_groups(MvccStore& store,
                                                  const std::map<std::uint64_t, RecoveredLog>& logs,
                                                  const RecoveryPoint& point) {
    const HandoverClocks clocks = TRY(read_handover_clocks(store));
    RecoverableGroups groups;
    for (const auto& [group, clock] : clocks) {
        std::string value;
        if (is_overtaken(clocks, group) || !TRY(stores_group_rows(store, group)) ||
            !TRY(store.get_state(state_names::applied(group), value)))
            continue;
        const RaftIndex applied = TRY(decode_applied(value)).index;
        Timestamp frontier;
        if (logs.contains(group))
            frontier = TRY(newest_logged_vote(logs.at(group).persisted, applied));
        const auto listed = std::ranges::find(point.groups, group, &RecoveryPoint::Position::group);
        if (listed != point.groups.end() && listed->index <= applied)
            frontier = std::max(frontier, point.timestamp);
        GroupOwnership state = TRY(GroupOwnership::read(store, group));
        if (frontier >= point.timestamp) groups[group] = {std::move(state), frontier};
    }
    for (const auto& [group, each] : groups) {
        // A recipient that has not adopted the keys yet has no commits for them.
        const auto found = groups.find(each.state.recipient);
        if (!each.state.outgoing || found == groups.end()) continue;
        GroupOwnership& recipient = found->second.state;
        if (recipient.clock.of(group) >= each.state.clock.of(group)) continue;
        recipient.owned.add_all(*each.state.outgoing);
        recipient.horizon = std::max(recipient.horizon, each.state.horizon);
    }
    std::erase_if(groups, [](const auto& each) { return each.second.state.held().empty(); });
    return groups;
}

/// Returns the keys of the groups that this store can read at `at`.
Result<SpanSet> keys_complete_at(Timestamp at, const RecoverableGroups& groups, MvccStore& store) {
    SpanSet keys;
    for (const auto& [group, each] : groups)
        if (each.state.horizon <= at) keys.add_all(each.state.owned);
    // An index may have been dropped and purged after the point.
    constexpr std::string_view kPurged = state_names::kErasedIndexPrefix;
    const auto purged = store.iterate_state(kPurged);
    for (purged->seek(kPurged); purged->valid(); purged->next())
        keys.remove(KeySpan::of_prefix(purged->key().substr(kPurged.size())));
    TRY(purged->status());
    return keys;
}

Result<Timestamp> newest_commit_of_any_group(MvccStore& store) {
    Timestamp newest;
    const auto states = store.iterate_state(state_names::kAppliedPrefix);
    for (states->seek(state_names::kAppliedPrefix); states->valid(); states->next())
        newest = std::max(newest, TRY(decode_applied(states->value())).commit);
    TRY(states->status());
    return newest;
}

/// Removes the effects of all commits after `at` from the rows and their history.
Status roll_back_rows(OrderedStore& engine, Timestamp at) {
    constexpr std::size_t kBatchBytes = 1u << 20;
    HistoryReader history(engine);
    auto batch = engine.new_batch();
    std::size_t bytes = 0;
    for (const Family family : {Family::kRows, Family::kHistory}) {
        const auto each = engine.iterate(family, {}, {}, Caching::kNoFill);
        for (each->seek({}); each->valid(); each->next()) {
            if (TRY(read_version_head(each->value())).timestamp <= at) continue;
            std::string older;
            if (family == Family::kRows && TRY(history.get_version(each->key(), at, older)))
                batch->put(family, each->key(), older);
            else
                batch->erase(family, each->key());
            bytes += each->key().size() + older.size();
            if (bytes < kBatchBytes) continue;
            TRY(engine.write(*std::exchange(batch, engine.new_batch())));
            bytes = 0;
        }
        TRY(each->status());
    }
    batch->erase_range(Family::kState, state_names::dropped_index({at.value + 1}, 0),
                       prefix_end(state_names::kDroppedIndexPrefix));
    return engine.write(*batch);
}

/// Returns the timestamps after `point` of the row versions of `groups` and of the system group, except for its votes.
Result<std::set<Timestamp>> find_commits_after(Timestamp point, const RecoverableGroups& groups,
                                               OrderedStore& engine) {
    SpanSet keys;
    keys.add({{}, data_keys().start});
    keys.remove(keys_outside_system_group());
    keys.remove(KeySpan::of_prefix(system_vote_key({})));
    for (const auto& [group, each] : groups) keys.add_all(each.state.owned);
    std::set<Timestamp> commits;
    for (const Family family : {Family::kRows, Family::kHistory}) {
        const auto each = engine.iterate(family, {}, {}, Caching::kNoFill);
        for (each->seek({}); each->valid(); each->next()) {
            const Timestamp commit = TRY(read_version_head(each->value())).timestamp;
            if (commit > point && keys.contains(each->key())) commits.insert(commit);
        }
        TRY(each->status());
    }
    return commits;
}

/// Completes or rolls back each commit after the point. Returns the keys that are then complete.
Result<SpanSet> settle_log_tail(MvccStore& store, const std::map<std::uint64_t, RecoveredLog>& logs,
                                const RecoveryPoint& point, bool keeps_uncertain,
                                SalvagedLog& salvaged) {
    constexpr Timestamp kEndOfLogs{UINT64_MAX};
    const RecoverableGroups groups = TRY(find_recoverable_groups(store, logs, point));
    LogTail tail{point.timestamp, salvaged.commit};
    for (const auto& [group, each] : groups) tail.frontiers[group] = each.frontier;
    TRY(read_tail_votes(store, logs, tail));
    tail.written = TRY(find_commits_after(point.timestamp, groups, store.engine()));

    Timestamp end = kEndOfLogs;
    std::set<Timestamp> kept;
    Certainty worst = Certainty::kCertain;
    for (const auto& [commit, own] : tail.classify()) {
        // A transaction can depend on any earlier one, but the versions up to the point cannot be rolled back.
        worst = std::max(worst, own);
        const Certainty certainty = commit <= point.timestamp ? own : worst;
        salvaged.uncertain_commits += certainty == Certainty::kUncertain;
        salvaged.broken_commits += certainty == Certainty::kBroken;
        if (certainty <= (keeps_uncertain ? Certainty::kUncertain : Certainty::kCertain))
            kept.insert(commit);
        else
            end = std::min(end, std::max(point.timestamp, Timestamp{commit.value - 1}));
    }
    TRY(apply_pending_shares(store, tail, kept));
    if (end != kEndOfLogs) TRY(roll_back_rows(store.engine(), end));
    const Timestamp newest = TRY(newest_commit_of_any_group(store));
    salvaged.commit = std::clamp(newest, point.timestamp, end);
    return keys_complete_at(end, groups, store);
}

Result<bool> has_all_journals(MvccStore& store, const RecoverableGroups& recoverable) {
    const GroupDirectory directory = TRY(GroupDirectory::read(store));
    for (GroupId group = kFirstCommitGroup; const GroupSpec* spec = directory.find(group);
         ++group) {
        if (!spec->has_journal() || spec->has_ended() || recoverable.contains(group)) continue;
        if (!TRY(stores_group_rows(store, group)) ||
            !TRY(GroupOwnership::read(store, group)).held().empty())
            return false;
    }
    return true;
}

/// Moves the journals of the commit groups into that of the system group, which a standalone node reads. Drops the slots
/// if a journal is missing, because their consumers would miss transactions.
Status merge_journals(MvccStore& store, bool are_complete) {
    constexpr std::size_t kBatchBytes = 1u << 20;
    OrderedStore& engine = store.engine();
    const KeySpan journals = *keys_outside_system_group().begin();
    const std::string prefix = journal_prefix(kSystemGroup);
    auto batch = engine.new_batch();
    std::size_t bytes = 0;
    const auto each = engine.iterate(Family::kRows, journals.start, journals.end, Caching::kNoFill);
    for (each->seek(journals.start); each->valid(); each->next()) {
        batch->put(Family::kRows, prefix + std::string(each->key().substr(prefix.size())),
                   each->value());
        if ((bytes += each->value().size()) < kBatchBytes) continue;
        TRY(engine.write(*std::exchange(batch, engine.new_batch())));
        bytes = 0;
    }
    TRY(each->status());
    batch->erase_range(Family::kRows, journals.start, journals.end);
    if (!are_complete)
        for (const Family family : {Family::kRows, Family::kHistory})
            batch->erase_range(family, kSlotIndexPrefix, prefix_end(kSlotIndexPrefix));
    return engine.write(*batch);
}

}  // namespace

Result<bool> stores_group_rows(MvccStore& store, std::uint64_t group) {
    std::string mark;
    return !TRY(store.get_state(state_names::incomplete_group(group), mark)) &&
           !TRY(store.get_state(state_names::group_record(group, RaftReplica::kWitnessRecord),
                                mark));
}

Status salvage_commit_groups(MvccStore& store, const std::map<std::uint64_t, RecoveredLog>& logs,
                             const std::optional<RecoveryPoint>& point, bool keeps_uncertain,
                             SalvagedLog& salvaged) {
    SpanSet missing;
    missing.add(data_keys());
    bool has_journals = false;
    if (point && point->system <= salvaged.commit) {
        has_journals =
            TRY(has_all_journals(store, TRY(find_recoverable_groups(store, logs, *point))));
        missing.remove(TRY(settle_log_tail(store, logs, *point, keeps_uncertain, salvaged)));
    } else {
        salvaged.commit = TRY(newest_commit_of_any_group(store));
    }
    TRY(sweep_erased_indexes(store));
    TRY(merge_journals(store, has_journals));
    for (const KeySpan& span : missing) salvaged.missing.push_back(span);
    std::string prepared_index;
    append_big(prepared_index, kPreparedIndexId);
    KeyValueBatch prepared;
    TRY(store.scan(KeySpan::of_prefix(prepared_index), salvaged.commit, Direction::kForward)
            ->next(prepared, 1));
    salvaged.has_lost_row_locks = !prepared.empty();

    using namespace state_names;
    ApplyBatch batch(store, false);
    for (const std::string_view names :
         {kCommitGroups, kGroupPrefix, kErasedIndexPrefix, kIndexRulePrefix})
        batch.erase_states(names);
    return batch.commit();
}

}  // namespace aerolith

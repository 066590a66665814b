#include "cluster/state/salvage_groups.h"

#include "cluster/replica/raft_replica.h"
#include "cluster/shards/group_ownership.h"
#include "cluster/snapshots/erased_indexes.h"
#include "cluster/state/applied_state.h"
#include "cluster/state/state_names.h"
#include "storage/mvcc/history_reader.h"

namespace aerolith {
namespace {

/// Returns the keys of the groups that this store can read at the recovery point.
Result<SpanSet> keys_complete_at(const RecoveryPoint& point, MvccStore& store) {
    const HandoverClocks clocks = TRY(read_handover_clocks(store));
    std::map<std::uint64_t, GroupOwnership> complete;
    for (const auto& [group, index] : point.groups) {
        std::string value;
        if (is_overtaken(clocks, group) || !TRY(stores_group_rows(store, group)) ||
            !TRY(store.get_state(state_names::applied(group), value)) ||
            TRY(decode_applied(value)).index < index)
            continue;
        GroupOwnership state = TRY(GroupOwnership::read(store, group));
        if (state.horizon <= point.timestamp) complete[group] = std::move(state);
    }
    SpanSet keys;
    for (const auto& [group, state] : complete) {
        for (const KeySpan& span : state.owned) keys.add(span);
        // A recipient that has not adopted the keys yet has no commits for them.
        const auto recipient = complete.find(state.recipient);
        if (state.outgoing && recipient != complete.end() &&
            recipient->second.clock.of(group) < state.clock.of(group))
            keys.add(*state.outgoing);
    }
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

/// Removes the effects of all commits after `at` from the rows and their history. Returns whether there were any.
Result<bool> roll_back_rows(OrderedStore& engine, Timestamp at) {
    constexpr std::size_t kBatchBytes = 1u << 20;
    HistoryReader history(engine);
    auto batch = engine.new_batch();
    std::size_t bytes = 0;
    bool has_changed = false;
    for (const Family family : {Family::kRows, Family::kHistory}) {
        const auto each = engine.iterate(family, {}, {}, Caching::kNoFill);
        for (each->seek({}); each->valid(); each->next()) {
            if (TRY(read_version_head(each->value())).timestamp <= at) continue;
            has_changed = true;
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
    TRY(engine.write(*batch));
    return has_changed;
}

}  // namespace

Result<bool> stores_group_rows(MvccStore& store, std::uint64_t group) {
    std::string mark;
    return !TRY(store.get_state(state_names::incomplete_group(group), mark)) &&
           !TRY(store.get_state(state_names::group_record(group, RaftReplica::kWitnessRecord),
                                mark));
}

Status salvage_commit_groups(MvccStore& store, const std::optional<RecoveryPoint>& point,
                             SalvagedLog& salvaged) {
    TRY(sweep_erased_indexes(store));
    SpanSet missing;
    missing.add(data_keys());
    if (point && point->system <= salvaged.commit) {
        missing.remove(TRY(keys_complete_at(*point, store)));
        salvaged.commit = point->timestamp;
        salvaged.has_undone_commits = TRY(roll_back_rows(store.engine(), point->timestamp));
    } else {
        salvaged.commit = TRY(newest_commit_of_any_group(store));
    }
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

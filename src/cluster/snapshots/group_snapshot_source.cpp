#include "cluster/snapshots/group_snapshot_source.h"

#include "cluster/shards/group_ownership.h"
#include "cluster/state/state_names.h"
#include "storage/mvcc/clone_store.h"

namespace aerolith {

Error no_rows_of_group(std::uint64_t group) {
    return error(SqlState::kCannotConnectNow, "the node does not store the rows of commit group {}",
                 group);
}

std::vector<std::unique_lock<std::mutex>> hold_commit_groups(const NodeReplicas& replicas) {
    std::vector<std::unique_lock<std::mutex>> held;
    for (const auto& replica : replicas)
        if (replica->group() != kSystemGroup) held.push_back(replica->hold());
    return held;
}

Result<bool> lacks_cloned_rows(MvccStore& store, std::uint64_t group) {
    if (!store.clones().shares().has_lost()) return false;
    return std::ranges::any_of(TRY(GroupOwnership::read(store, group)).held(),
                               [&](const KeySpan& span) { return store.clones().has_lost(span); });
}

Result<SnapshotExport::Sources> group_snapshot_sources(RaftReplica& replica,
                                                       const NodeReplicas& all, MvccStore& store,
                                                       const MinAppliedIndexes& least) {
    const std::uint64_t group = replica.group();
    const auto held = hold_commit_groups(all);
    if (!replica.has_rows() || is_overtaken(TRY(read_handover_clocks(store)), group) ||
        TRY(lacks_cloned_rows(store, group)))
        return no_rows_of_group(group);
    TRY(check_applied(store, least));
    SnapshotExport::Sources sources;
    for (const std::string& prefix :
         {state_names::applied(group), state_names::group_record(group, {})})
        sources.emplace_back(Family::kState, store.iterate_state(prefix));
    SpanSet keys = TRY(GroupOwnership::read(store, group)).held();
    keys.add(journal_keys(group));
    for (const Family family : {Family::kRows, Family::kHistory})
        for (const KeySpan& span : keys)
            sources.emplace_back(
                family, store.engine().iterate(family, span.start, span.end, Caching::kNoFill));
    return sources;
}

Result<std::unique_ptr<SnapshotExport>> export_group(RaftReplica& replica, const NodeReplicas& all,
                                                     MvccStore& store,
                                                     const MinAppliedIndexes& least,
                                                     std::size_t chunk_bytes) {
    SnapshotExport::Sources sources = TRY(group_snapshot_sources(replica, all, store, least));
    // The receiver erases its own rows, so a crash here must not lose them.
    TRY(store.engine().flush());
    return std::make_unique<SnapshotExport>(std::move(sources), chunk_bytes);
}

Result<std::string> durable_group_position(RaftReplica& replica, MvccStore& store) {
    std::string applied;
    {
        const auto held = replica.hold();
        if (!replica.has_rows() || replica.planned_witness() == replica.self() ||
            TRY(lacks_cloned_rows(store, replica.group())))
            return no_rows_of_group(replica.group());
        TRY(store.get_state(state_names::applied(replica.group()), applied));
    }
    TRY(store.engine().flush());
    return applied;
}

}  // namespace aerolith

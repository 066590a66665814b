#include "cluster/snapshots/system_copy.h"

#include "cluster/commands/group_commit.h"

namespace aerolith {

/// `commit` is the newest commit in the installed snapshot, so no later version can be missing.
static Status inherit_snapshot_horizon(MvccStore& store, Timestamp commit) {
    std::string value;
    if (!TRY(store.get_state(state_names::kSnapshotHorizon, value))) return {};
    IndexHorizons horizons = TRY(IndexHorizons::decode(value));
    horizons.cap(commit);
    return store.gc_horizon().inherit(horizons);
}

// The snapshot must be at least as new as the old state, whose commits this node may have shown to clients.
Result<RaftIndex> SystemCopy::min_index() {
    return requested_ = std::max(host_.log_start(), TRY(applied_before_install(store_)));
}

Result<bool> SystemCopy::begin_install(const SnapshotChunk&, Timestamp) {
    const RaftIndex requested = requested_;
    host_.suspend();
    if (TRY(min_index()) != requested)
        return Error(
            SqlState::kCannotConnectNow,
            "the requested snapshot is too old: the local Raft log was truncated meanwhile");
    load_.reset();
    TRY(erase());  // also the leftovers of an earlier attempt
    load_ = store_.engine().new_load();
    has_commit_groups_ = false;
    started_groups_.clear();
    return true;
}

// The marker appears in the same batch, so that after a crash the node knows that its data is gone.
Status SystemCopy::erase() {
    store_.begin_replacement();
    const std::string had = ByteWriter().put(TRY(applied_before_install(store_))).take();
    const auto batch = store_.engine().new_batch();
    const bool has_commit_groups = TRY(stored_commit_groups(store_)) > 0;
    for (const Family family : {Family::kRows, Family::kHistory, Family::kIntents})
        for (const KeySpan& span : system_snapshot_keys(family, has_commit_groups))
            batch->erase_range(family, span.start, span.end);
    SpanSet states = system_snapshot_keys(Family::kState, true);
    for (const KeySpan& kept : {KeySpan::of_key(state_names::kCommitGroups),
                                KeySpan{state_names::applied(kSystemGroup) + '\0',
                                        prefix_end(state_names::kAppliedPrefix)},
                                KeySpan::of_prefix(state_names::kMemberPrefix),
                                KeySpan::of_prefix(state_names::kMemberKeyPrefix),
                                KeySpan::of_prefix(state_names::kAdminStatePrefix)})
        states.remove(kept);
    for (const KeySpan& span : states) batch->erase_range(Family::kState, span.start, span.end);
    batch->put(Family::kState, state_names::kTakeover, had);
    TRY(store_.engine().write(*batch));
    return store_.engine().flush();
}

Status SystemCopy::take_state(StoreBatch& batch, std::string_view name, std::string_view value) {
    using state_names::kAppliedPrefix, state_names::kFirstStatePrefix;
    if (name == state_names::kCommitGroups) has_commit_groups_ = true;
    const bool is_position =
        name.starts_with(kAppliedPrefix) && name != state_names::applied(kSystemGroup);
    if (!is_position) batch.put(Family::kState, name, value);
    // A confirmed snapshot has no positions in the other groups, which differ between nodes.
    if (!is_position && !name.starts_with(kFirstStatePrefix)) return {};
    name.remove_prefix((is_position ? kAppliedPrefix : kFirstStatePrefix).size());
    if (name.size() != sizeof(std::uint64_t))
        return Error(SqlState::kDataCorrupted, "a snapshot from another node has a malformed key");
    const auto group = load_big<std::uint64_t>(name.data());
    if (std::string own; !started_groups_.insert(group).second ||
                         TRY(store_.get_state(state_names::applied(group), own)))
        return {};
    // The node has missed the creation of the group. Its replica starts here, without rows.
    batch.put(Family::kState, state_names::applied(group), value);
    batch.put(Family::kState, state_names::incomplete_group(group), {});
    return {};
}

Status SystemCopy::write_chunk(const SnapshotChunk& chunk) {
    const auto batch = store_.engine().new_batch();
    for (const auto& [family, key, value] : chunk.entries)
        TRY(family == Family::kState ? take_state(*batch, key, value)
                                     : load_->put(family, key, value));
    return store_.engine().write(*batch);
}

Status SystemCopy::finish_install(RaftNode) {
    TRY(std::exchange(load_, nullptr)->finish());
    TRY(check_applied(store_, {{kSystemGroup, TRY(min_index())}}));
    if (!has_commit_groups_ && TRY(stored_commit_groups(store_)) > 0)
        return Error(SqlState::kCannotConnectNow, "the snapshot is older than the commit groups");
    auto batch = store_.engine().new_batch();
    if (std::string applied; TRY(store_.get_state(state_names::applied(kSystemGroup), applied))) {
        const AppliedState state = TRY(decode_applied(applied));
        TRY(inherit_snapshot_horizon(store_, state.commit));
        batch->put(Family::kState, state_names::kSnapshotInstalled,
                   ByteWriter().put(state.index).take());
    }
    batch->erase(Family::kState, state_names::kTakeover);
    TRY(store_.engine().write(*batch));
    TRY(store_.engine().flush());
    host_.resume();
    return {};
}

}  // namespace aerolith

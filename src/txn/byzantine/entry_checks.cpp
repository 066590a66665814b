#include "txn/byzantine/entry_checks.h"

#include "cluster/membership/replication_mode_change.h"
#include "cluster/replica/raft_replica.h"
#include "cluster/shards/shard_map.h"
#include "txn/gateway/read_quorum.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

Result<std::optional<CheckedEpoch>> due_system_epoch(MvccStore& store,
                                                     const RaftReplica* byzantine) {
    const std::optional<std::uint64_t> epoch = TRY(read_checked_epoch(store, kSystemGroup));
    std::optional<CheckedEpoch> due;
    if (byzantine && epoch != byzantine->mode_changes()) due = {byzantine->mode_changes(), true};
    if (byzantine || !epoch) return due;
    const std::optional<ReplicationModeChange> order = TRY(read_mode_change(store));
    due = {order ? order->changes_in_force() : 0, false};
    return due;
}

Result<bool> EntryChecks::have_begun() {
    if (!have_begun_ && TRY(read_checked_epoch(store_, kSystemGroup)) == replica_.mode_changes())
        have_begun_ = true;
    return have_begun_.load();
}

// An honest leader replies only after it has applied the record, so a quorum must have it.
Status EntryChecks::await(CancelToken& cancel) {
    if (TRY(have_begun())) return {};
    const Reply reply = TRY(client_.ask(SnapshotRequest{}, cancel));
    const std::uint64_t replacements = store_.replacements();
    TRY(quorum_.catch_up(client_.next_leader_deadline(), cancel));
    if (TRY(have_begun())) return {};
    if (replica_.is_suspended() || store_.replacements() != replacements) return no_leader_error();
    return client_.depose_for_false_reply(reply.term, "it did not log the start of the checks");
}

}  // namespace aerolith

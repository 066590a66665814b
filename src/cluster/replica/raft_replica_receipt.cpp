// Lookups in the in-memory log: receipts, entries and commits.
#include "cluster/replica/raft_replica.h"
#include "cluster/shards/shard_map.h"
#include "cluster/signing/row_proof.h"

namespace aerolith {

namespace {

Error not_in_memory(const std::string& what) {
    return error(SqlState::kObjectNotInPrerequisiteState, "{} is not in the log in memory", what)
        .hint("Take receipts soon after the commit.");
}

}  // namespace

void RaftReplica::receipt(RaftIndex index, std::function<void(Result<Receipt>)> then) {
    enqueue([this, index, then = std::move(then)] {
        const RaftEntry* entry = core_->entry(index);
        if (!gate_.signs())
            return then(
                Error(SqlState::kObjectNotInPrerequisiteState,
                      "receipts are not available because the cluster uses unsigned replication"));
        if (!entry || index > machine_.applied().index)
            return then(not_in_memory(fmt::format("entry {}", index)));
        std::optional<Receipt> receipt = gate_.receipt(index, *entry);
        if (receipt) return then(std::move(*receipt));
        then(Error(SqlState::kCannotConnectNow,
                   "cannot build a receipt: this node does not have a quorum of signed "
                   "acknowledgements from the current term yet")
                 .hint("Try again."));
    });
}

void RaftReplica::entry(RaftIndex index, std::function<void(Result<RaftBytes>)> then) {
    enqueue([this, index, then = std::move(then)] {
        const RaftEntry* entry = core_->entry(index);
        if (!entry || index > machine_.applied().index)
            return then(not_in_memory(fmt::format("entry {} of Raft group {}", index, group())));
        then(entry->data);
    });
}

/// Commit timestamps increase along the system group's log, except in commits that the replicas have rejected.
void RaftReplica::find_commit(Timestamp commit, std::function<bool(std::string_view)> matches,
                              std::function<void(Result<RaftIndex>)> then) {
    enqueue([this, commit, matches = std::move(matches), then = std::move(then)] {
        RaftIndex index = machine_.applied().index;
        for (const RaftEntry* entry; (entry = core_->entry(index)); --index) {
            if (entry->kind != RaftEntryKind::kCommand) continue;
            const std::optional<Timestamp> found = commit_of(*entry->data);
            if (found && *found == commit && (!matches || matches(*entry->data)))
                return then(index);
            if (found && *found < commit && group() == kSystemGroup) break;
        }
        then(not_in_memory("the row's last change"));
    });
}

}  // namespace aerolith

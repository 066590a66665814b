#pragma once

#include "backup/salvage/log_tail.h"
#include "cluster/replica/raft_storage.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

// Offline access to the votes of commit groups. All functions require that the node's logs are applied.

/// Returns the newest timestamp that the group's leader has assigned in `log` up to index `applied`, or 0. These
/// timestamps ascend, unlike the commit timestamps of transactions in several groups.
Result<Timestamp> newest_logged_vote(const RaftPersisted& log, RaftIndex applied);

/// Fills `tail.commits` from the system group and the groups of `tail.frontiers`.
Status read_tail_votes(MvccStore& store, const std::map<std::uint64_t, RecoveredLog>& logs,
                       LogTail& tail);

/// Applies the pending shares of those commits of `tail` whose timestamps are in `kept`.
Status apply_pending_shares(MvccStore& store, const LogTail& tail, const std::set<Timestamp>& kept);

}  // namespace aerolith

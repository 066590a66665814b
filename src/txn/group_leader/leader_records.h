#pragma once

#include "cluster/commands/group_commit.h"
#include "cluster/state/checked_share.h"
#include "txn/group_leader/pending_commit.h"

namespace aerolith {

/// The LeaderRecordCheck of all replicas: returns whether a later GroupLeader can recover from the records of `entry`, and
/// resolve its `Prepare` with an entry that the members accept.
bool are_valid_leader_records(const GroupCommit& entry, RaftIndex index,
                              const CheckedShares& shares);

/// Returns whether the members of a checked group accept the `Prepare` of a gateway's commit. The leader asks first, so that
/// a faulty gateway cannot get it deposed.
bool may_prepare_checked(const PendingCommit& commit, const SpanSet& owned);

}  // namespace aerolith

#pragma once

#include "txn/gateway/commit_groups.h"

namespace aerolith {

// Transactions with a participant that is down or may be lost; see docs/internals/group-placement.md.

/// Makes `participants` log the abort of a commit that one of them has refused. Recovery assumes that a lost group has
/// accepted, so the abort is final only then. Returns false if a group has not confirmed it in time.
bool confirm_abort(CommitGroups& groups, const CommitId& id,
                   const std::vector<GroupId>& participants, const CancelToken& cancel);

/// Returns the key of the row that lists the groups in which a prepared transaction holds locks.
std::string prepared_groups_key(std::string_view id);
/// Returns the groups in the newest version of that row; none if it does not exist.
Result<std::vector<GroupId>> read_prepared_groups(MvccStore& store, std::string_view id);

/// Releases the group's locks of prepared transactions that have ended while the group was down.
Status release_ended_holds(const CommitGroupsHost& host, GroupLeader& leader, CancelToken& cancel);

}  // namespace aerolith

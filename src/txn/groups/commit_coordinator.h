#pragma once

#include "txn/groups/group_locks.h"

namespace aerolith {

/// Commits a transaction in the groups whose keys it has written or locked. Fails like
/// CommitManager::commit(), and with 0A000 if a single row is too large.
Status commit_across_groups(CommitGroups& groups, GroupLocks& locks, LockOwner& owner,
                            CommitRequest request);

}  // namespace aerolith

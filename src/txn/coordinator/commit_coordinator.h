#pragma once

#include "txn/gateway/group_locks.h"

namespace aerolith {

/// Commits a transaction in the groups whose keys it has written or locked. Fails like CommitManager::commit(), and with
/// 54000 if a single row is too large.
Status coordinate_commit(CommitGroups& groups, GroupLocks& locks, LockOwner& owner,
                         CommitRequest request);

}  // namespace aerolith

#pragma once

#include "cluster/placement/member_change.h"
#include "cluster/replica/raft_replica.h"

namespace aerolith {

/// Requests `change` from the leader's replica. `is_changing` is true until the replica has started or rejected it.
void start_member_change(RaftReplica& replica, MemberChange change,
                         std::shared_ptr<std::atomic<bool>> is_changing);

}  // namespace aerolith

#pragma once

#include "cluster/replica/raft_replica.h"
#include "runtime/failpoint.h"

namespace aerolith {

/// The failpoints that make a leader lie in byzantine mode, for tests and demonstrations. The other nodes convict it.
namespace lies {
inline constexpr std::string_view kGrantRowLocks = "lie.grant_row_locks",
                                  kUnsignedCommit = "lie.unsigned_commit",
                                  kMalformedEntry = "lie.malformed_entry";
}  // namespace lies

/// Returns whether the node is in byzantine mode, and the failpoint `lie` is armed.
inline bool tells_lie(const RaftReplica& replica, std::string_view lie) {
    return replica.replication() == ReplicationMode::kByzantine && is_failpoint_armed(lie);
}

/// Returns false if a test has turned off the leader's check of the locks that a commit names.
inline bool checks_named_locks(const RaftReplica& replica) {
    return replica.guards().on(SigningGuards::kLocksAtLeader) &&
           !tells_lie(replica, lies::kGrantRowLocks);
}

}  // namespace aerolith

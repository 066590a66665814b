#pragma once

#include "cluster/raft/raft_configuration.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// Returns whether a commit group in byzantine mode may change its Raft configuration from `before` to `after`, according to
/// this node's group directory; see docs/internals/byzantine-entries.md. With `may_be_old`, the change need not concern the
/// nodes that the directory names now. `members` are the nodes of the cluster. An error means that the store has failed.
Result<bool> is_justified_configuration(MvccStore& store, std::uint64_t group,
                                        const std::set<RaftNode>& members,
                                        const RaftConfiguration& before,
                                        const RaftConfiguration& after, bool may_be_old);

}  // namespace aerolith

#pragma once

#include "cluster/raft/raft_types.h"
#include "storage/log_store.h"
#include "storage/mvcc_store.h"

namespace aerolith {

/// How far a node's log of the first group could be applied.
struct SalvagedLog {
    RaftIndex index = 0;
    RaftTerm term = 0;
    Timestamp commit;
    std::uint64_t entries_left = 0;  ///< behind it: the first of them names a part that is not here
    std::vector<KeySpan> missing;    ///< rows that this node did not have, or not all of
};

/// Makes a member's store that of a node on its own, whose log is empty. It applies all that the member's log has,
/// for what a majority had acknowledged cannot be told from the rest, and forgets the cluster. Durable.
/// 55000: the member was taking over another's state. REQUIRES: nobody else uses the two.
Result<SalvagedLog> salvage_member(RaftNode self, MvccStore& store, LogStore& log);

}  // namespace aerolith

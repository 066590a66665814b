#pragma once

#include "common/result.h"
#include "storage/timestamp.h"

// The history floor is a timestamp below which the default history retention no longer applies.
// It is stored in a system sequence, so it is replicated and durable: neither another node nor a
// restarted one may offer AS OF SYSTEM TIME where row versions have been collected early. Open
// snapshots and the retention of single tables are not affected.
namespace aerolith {

class MvccStore;
class SequenceManager;

/// Returns the history floor that this node has applied: the timestamp below which the default history retention no
/// longer applies. Returns zero if there is none or it cannot be read.
Timestamp read_history_floor(MvccStore& store);

/// Durably sets the history floor for all nodes, so that the default history retention no longer keeps versions below
/// it. REQUIRES: `floor` is above the current one, and no other session of the cluster sets it concurrently.
Status set_history_floor(SequenceManager& sequences, Timestamp floor);

}  // namespace aerolith

#pragma once

#include <string>

#include "runtime/disk.h"

// Recovery from a corrupt store. At its next start, a cluster node moves the store aside and continues as if it had
// crashed while installing a snapshot (snapshot_transfer.h). The Raft log is kept, and with it the node's votes and
// acknowledged entries.
//
//   store.unsound  marker file that requests this recovery; an operator may also create it
//   store.new      the replacement store: the old state keys, but no rows
//   store.damaged  the store that was last moved aside; never read again
namespace aerolith {

/// Durably creates the marker file. `store` is the path of the store's directory.
Status mark_store_unsound(Disk& disk, const std::string& store);
/// Replaces a marked store with one that has no rows, and returns whether it did. Safe to repeat after a crash at any
/// point.
/// REQUIRES: the store is not open.
Result<bool> replace_corrupt_store(Disk& disk, const std::string& store);

}  // namespace aerolith

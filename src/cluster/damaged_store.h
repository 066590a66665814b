#pragma once

#include <string>

#include "runtime/disk.h"

// A node of a cluster whose store is damaged puts it aside at its next start, and goes on as one that
// has crashed while it took over another's state (state_transfer.h). Its log, and so its votes and what
// it has acknowledged, stay.
//
//   store.unsound  a file: the store is to be put aside. An operator may make it, too
//   store.new      what is to take its place: its states, and no rows
//   store.damaged  the last one that was put aside; nothing reads it
namespace aerolith {

/// Durably. `store`: the path of its directory.
Status mark_store_unsound(Disk& disk, const std::string& store);
/// Gives whether it was marked. It may be cut off anywhere, and is then done again.
/// REQUIRES: the store is not open.
Result<bool> put_unsound_store_aside(Disk& disk, const std::string& store);

}  // namespace aerolith

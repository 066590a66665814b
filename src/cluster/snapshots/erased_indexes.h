#pragma once

#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// Deletes the rows of commit groups that have outlived their DropIndex. That entry is in the log of the system group,
/// so a snapshot of that group can skip it, and the snapshot or log of a commit group can add rows after it.
Status sweep_erased_indexes(MvccStore& store);

}  // namespace aerolith

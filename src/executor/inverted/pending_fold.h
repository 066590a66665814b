#pragma once

#include "executor/context.h"

namespace aerolith {

// A round over the pending list of an index (pending_list.h) has three steps:
//   turn     a transaction closes the open epoch, and opens the next or none
//   wait     for all who may have read the state before that: they have the table locked
//   fold     a transaction puts a run in the place of the closed epochs' entries
// Each may be left undone, or be done by another node, at any time. The transactions are READ
// COMMITTED, and give 55P03 where another is at the index.

/// The end of the epochs that are closed now; 0: none of them is left. While earlier ones still are,
/// an open epoch stays open.
Result<std::uint64_t> turn_pending(IndexId storage, bool stays_open, Transaction& transaction);

Status await_pending_writers(Oid table, Transaction& transaction);

/// Those before `end_epoch`. The newest runs of earlier folds go into the new one when they are some
/// and no larger, so that their number grows with the logarithm of their size.
Status fold_pending(IndexId storage, std::uint64_t end_epoch, ExecContext& context);

/// Puts one run in the place of all. REQUIRES: nobody adds to the pending list, and it is empty.
Status merge_runs(IndexId storage, ExecContext& context);

}  // namespace aerolith

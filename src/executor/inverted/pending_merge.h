#pragma once

#include "executor/context.h"

namespace aerolith {

// Merging the pending list of an inverted index (pending_list.h) into a sorted run takes three steps:
// 1. rotate_pending_epoch() closes the open epoch (generation of entries) and optionally opens the next.
// 2. await_pending_writers() waits for all transactions that may have read the old state. They hold a table lock.
// 3. merge_pending_list() replaces the entries of the closed epochs with a run.
// Any step may be skipped, or be done by another node, at any time. The transactions are READ COMMITTED and fail with
// SQLSTATE 55P03 if another one is working on the index.

/// Closes the pending list's open epoch (the generation that accepts new entries), and opens a new one if `stays_open`.
/// If `stays_open` and earlier closed epochs are still unmerged, the open epoch is kept instead. Returns the number
/// after that of the last closed epoch, or 0 if there is none.
Result<std::uint64_t> rotate_pending_epoch(IndexId storage, bool stays_open,
                                           Transaction& transaction);

/// Blocks until the transactions that are writing to `table` have finished.
Status await_pending_writers(Oid table, Transaction& transaction);

/// Replaces the pending-list entries of the epochs before `end_epoch` with a sorted run. The newest runs of earlier
/// merges are merged into it if there are several of similar or smaller size, so the number of runs grows
/// logarithmically.
Status merge_pending_list(IndexId storage, std::uint64_t end_epoch, ExecContext& context);

/// Merges all sorted runs of an inverted index into one. REQUIRES: the pending list is empty and no transaction adds to
/// it.
Status merge_runs(IndexId storage, ExecContext& context);

}  // namespace aerolith

#pragma once

#include "ddl/statement_context.h"
#include "runtime/jobs.h"

namespace aerolith {

/// Fills an empty inverted (GIN) index with a single sorted run of postings. REQUIRES: the table has no concurrent
/// writers.
Status build_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context, Job& job);

/// Rebuilds an inverted (GIN) index online: replaces all index entries that the transaction's snapshot sees with one
/// sorted run built from the rows at that snapshot. Takes no row locks and allows concurrent writes. Terms that a row
/// gains after the snapshot are in the index's tail (the postings stored one per key), and any such key erased here is
/// covered by the run.
/// REQUIRES: every transaction that writes to the table after the snapshot maintains the index, and no pending-list
/// merge runs concurrently.
Status rebuild_inverted(const RelationPtr& table, const IndexDescriptor& index,
                        StatementContext& context, Job& job);

// clear_inverted(), add_inverted_run() and finally merge_runs() do the work of rebuild_inverted() in steps of one
// transaction each, for an index that queries do not read yet.
/// Erases the index entries visible at the snapshot. Returns false if entries remain and another call is needed.
Result<bool> clear_inverted(const IndexDescriptor& index, StatementContext& context);
/// Adds to the inverted index one sorted run with the postings of the rows in `span`.
/// REQUIRES: the snapshot is later than the commit of the previous clear_inverted() or add_inverted_run().
Status add_inverted_run(const RelationPtr& table, const IndexDescriptor& index, const KeySpan& span,
                        StatementContext& context, Job& job);

/// Locks the table in SHARE UPDATE EXCLUSIVE mode and runs rebuild_inverted(), for VACUUM. Does nothing if the lock is
/// unavailable under `policy`, or if the index is dropped or invalid.
Status compact_inverted(Oid table, Oid index, WaitPolicy policy, StatementContext& context);

}  // namespace aerolith

#pragma once

#include "ddl/statement_context.h"
#include "runtime/jobs.h"

namespace aerolith {

/// Fills an empty inverted index with a single sorted run. REQUIRES: the table has no concurrent writers.
Status build_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context, Job& job);

/// Rebuilds an inverted index online: replaces everything of the index that the transaction's snapshot sees with one
/// run built from the rows at that snapshot. Takes no row locks and allows concurrent writes. Terms that a row gains
/// after the snapshot are in the index's tail, and any such tail key erased here is covered by the run.
/// REQUIRES: every transaction that writes to the table after the snapshot maintains the index, and no pending-list
/// merge runs concurrently.
Status rebuild_inverted(const RelationPtr& table, const IndexDescriptor& index,
                        StatementContext& context, Job& job);

// The next functions do the work of rebuild_inverted() in steps of one transaction each, for an index that is not read
// yet. The last step is merge_runs().
/// Erases the index entries visible at the snapshot. Returns false if entries remain and another call is needed.
Result<bool> clear_inverted(const IndexDescriptor& index, StatementContext& context);
/// Adds one run for the rows in `span`. REQUIRES: the snapshot is later than the commit of the previous step.
Status add_inverted_run(const RelationPtr& table, const IndexDescriptor& index, const KeySpan& span,
                        StatementContext& context, Job& job);

/// Locks the table in SHARE UPDATE EXCLUSIVE mode and runs rebuild_inverted(), for VACUUM. Does nothing if the lock is
/// unavailable under `policy`, or if the index is dropped or invalid.
Status compact_inverted(Oid table, Oid index, WaitPolicy policy, StatementContext& context);

}  // namespace aerolith

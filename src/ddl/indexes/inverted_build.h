#pragma once

#include "ddl/indexes/index_build.h"
#include "runtime/jobs.h"

namespace aerolith {

/// Fills an empty inverted (GIN) index with a single sorted run of postings. REQUIRES: the table has no concurrent
/// writers.
Status build_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context, Job& job);

/// Rebuilds the index online: replaces all index entries that the transaction's snapshot sees with one sorted run built
/// from the rows at that snapshot. Takes no row locks and allows concurrent writes. Terms that a row gains after the
/// snapshot are in the index's tail (the postings stored one per key), and any such key erased here is covered by the
/// run.
/// REQUIRES: every transaction that writes to the table after the snapshot maintains the index, and no pending-list
/// merge runs concurrently.
Status rebuild_inverted(const RelationPtr& table, const IndexDescriptor& index,
                        StatementContext& context, Job& job);

/// Implements IndexKind::build_step. A table that needs several runs takes one transaction for each run.
Result<bool> step_inverted_build(const RelationPtr& table, const IndexDescriptor& index,
                                 IndexBuildProgress& progress, StatementContext& context,
                                 DurableJob& job);

/// Locks the table in SHARE UPDATE EXCLUSIVE mode and rebuilds the index, for VACUUM. Does nothing if the lock is
/// unavailable under `policy`, or if the index is dropped or invalid.
Status compact_inverted(Oid table, Oid index, WaitPolicy policy, StatementContext& context);

/// Verifies a valid inverted index against the current rows of its table, without blocking writers. Fails with XX002 if
/// the index lacks a term of a row, or has a stale term that readers would trust without a recheck. REQUIRES: the table
/// is locked and `table` is its latest descriptor.
Status check_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context);

}  // namespace aerolith

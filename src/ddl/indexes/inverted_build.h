#pragma once

#include "ddl/indexes/index_build.h"
#include "runtime/jobs.h"

namespace aerolith {

/// Fills an empty inverted (GIN) index with a single sorted run of postings. REQUIRES: the table has no concurrent
/// writers.
Status build_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context, Job& job);

/// Implements IndexKind::build_step. A table that needs several runs takes one transaction for each run.
Result<bool> step_inverted_build(const RelationPtr& table, const IndexDescriptor& index,
                                 IndexBuildProgress& progress, StatementContext& context,
                                 DurableJob& job);

/// Locks the table in SHARE UPDATE EXCLUSIVE mode and rebuilds the index, for VACUUM. Does nothing if the lock is
/// unavailable under `policy`, or if the index is dropped or invalid.
Status compact_inverted(Oid table, Oid index, WaitPolicy policy, StatementContext& context);

}  // namespace aerolith

#pragma once

#include "executor/inverted/run_builder.h"
#include "executor/statements/statement_context.h"
#include "runtime/jobs.h"

namespace aerolith {

/// The terms that an inverted index has of all rows that a snapshot shows. A large table is read by
/// up to max_parallel_maintenance_workers more threads, unless the index's expressions need the
/// session.
Result<std::unique_ptr<RunBuilder>> gather_terms(const RelationPtr& table,
                                                 const IndexDescriptor& index,
                                                 const Snapshot& snapshot,
                                                 StatementContext& context, Job& job);

}  // namespace aerolith

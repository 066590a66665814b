#pragma once

#include "executor/inverted/run_builder.h"
#include "executor/statements/statement_context.h"
#include "runtime/jobs.h"

namespace aerolith {

/// For a large table, up to max_parallel_maintenance_workers more threads.
Crew maintenance_crew(const RelationDescriptor& table, StatementContext& context);

/// The terms that an inverted index has of all rows that a snapshot shows. They are read by that crew,
/// unless the index's expressions need the session.
Result<std::unique_ptr<RunBuilder>> gather_terms(const RelationPtr& table,
                                                 const IndexDescriptor& index,
                                                 const Snapshot& snapshot,
                                                 StatementContext& context, Job& job);

}  // namespace aerolith

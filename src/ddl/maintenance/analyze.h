#pragma once

#include "ddl/statement_context.h"
#include "runtime/jobs.h"

namespace aerolith {

/// Computes a table's statistics from a row sample and stores them (PostgreSQL manual, "Statistics Used by the
/// Planner"). A partitioned table is sampled across all of its partitions.
Status analyze_table(const RelationPtr& table, StatementContext& context);

/// Analyzes a table in the session of a background job, and commits. Does nothing if the table is locked or was dropped.
Status analyze_automatically(Oid table, Job& job, StatementContext& context);
/// Updates the table's row count and size but not its column statistics. Used by VACUUM. REQUIRES: `table` is not
/// partitioned.
Status count_rows(const RelationPtr& table, StatementContext& context);

}  // namespace aerolith

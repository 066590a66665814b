#pragma once

#include "executor/statements/statement_context.h"
#include "runtime/jobs.h"

namespace aerolith {

/// Learns a table's statistics from a sample and stores them (PostgreSQL manual, "Statistics Used
/// by the Planner"). Those of a partitioned table are of all its partitions.
Status analyze_table(const RelationPtr& table, StatementContext& context);
/// Only how many rows it has, for VACUUM. REQUIRES: it is not partitioned.
Status count_rows(const RelationPtr& table, StatementContext& context);
/// The statistics that a snapshot shows, not stored. Needs no lock, and of the session only
/// default_statistics_target. REQUIRES: the table is not partitioned, and had this shape then.
Result<TableStatistics> gather_statistics(const RelationPtr& table, const Snapshot& snapshot,
                                          Transaction& transaction, EvalContext& eval, Job& job);

}  // namespace aerolith

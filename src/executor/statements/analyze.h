#pragma once

#include "executor/statements/statement_context.h"

namespace aerolith {

/// Learns a table's statistics from a sample and stores them (PostgreSQL manual, "Statistics Used
/// by the Planner"). Those of a partitioned table are of all its partitions.
Status analyze_table(const RelationPtr& table, StatementContext& context);
/// Only how many rows it has, for VACUUM. REQUIRES: it is not partitioned.
Status count_rows(const RelationPtr& table, StatementContext& context);

}  // namespace aerolith

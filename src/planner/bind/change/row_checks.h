#pragma once

#include "planner/logical/operators.h"

// Binds the processing of written rows: generated columns, constraints and foreign keys.
namespace aerolith {

class BindContext;

/// Adds to `modify` the foreign keys from and to its table, and the other constraints that are checked after rows are
/// written.
void bind_foreign_keys(BindContext& context, LogicalModify& modify);
/// Adds generated columns, foreign keys, CHECK constraints and the partition constraint to `modify`.
Status bind_checks(BindContext& context, LogicalModify& modify);

}  // namespace aerolith

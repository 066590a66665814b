#pragma once

#include "planner/logical/operators.h"

// TABLESAMPLE SYSTEM_ROWS, of the extension tsm_system_rows.
namespace aerolith {

class BindContext;

/// Returns whether the extension is installed in the current database.
bool has_system_rows(BindContext& context);

/// Returns a plan for `count` rows of `scan`, chosen uniformly at random. `count` is of type bigint. The plan fails with
/// 2202H if `count` is NULL or negative.
Result<LogicalPtr> sample_rows(BindContext& context, LogicalPtr scan, ExprPtr count, int location);

}  // namespace aerolith

#pragma once

#include "functions/eval_context.h"
#include "planner/logical/operators.h"

namespace aerolith {

/// Returns the first error raised by a constant expression in the plan. PostgreSQL evaluates constants at planning
/// time, so they fail a statement even if no row reaches them: SELECT 1/0 FROM t WHERE false. Call it after the rewrite
/// rules have removed unused columns. Skips the branches of CASE and COALESCE that constants rule out.
Status check_constants(const LogicalOp& root, EvalContext& eval);

}  // namespace aerolith

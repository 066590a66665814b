#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// Returns the filter and join conditions of `plan`, to re-evaluate when a row was concurrently updated (PostgreSQL's
/// EvalPlanQual). Conditions inside subqueries and on the nullable side of an outer join are not included; those rows
/// keep their earlier values.
std::vector<ExprPtr> conditions_to_recheck(const LogicalOp& plan);

}  // namespace aerolith

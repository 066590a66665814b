#pragma once

#include "planner/logical/operators.h"

/// What a written row has to go through: generated columns, constraints, foreign keys.
namespace aerolith {

class BindContext;

void bind_foreign_keys(BindContext& context, LogicalModify& modify);
Status bind_checks(BindContext& context, LogicalModify& modify);

}  // namespace aerolith

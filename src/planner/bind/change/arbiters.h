#pragma once

#include "parser/ast/dml.h"
#include "planner/logical/operators.h"

/// The unique indexes that decide whether ON CONFLICT has a conflict.
namespace aerolith {

class BindContext;

Status bind_arbiters(BindContext& context, const ast::OnConflict& syntax, LogicalInsert& insert);

}  // namespace aerolith

#pragma once

#include "parser/ast/dml.h"
#include "planner/logical/operators.h"

/// The unique indexes that decide whether ON CONFLICT has a conflict.
namespace aerolith {

class BindContext;

/// Returns the constraint that ON CONFLICT ON CONSTRAINT names, or null.
const ConstraintDescriptor* find_arbiter_constraint(BindContext& context,
                                                    const ast::OnConflict& syntax,
                                                    const RelationDescriptor& table);

Status bind_arbiters(BindContext& context, const ast::OnConflict& syntax, LogicalInsert& insert);

}  // namespace aerolith

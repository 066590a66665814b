#pragma once

#include "parser/ast/dml.h"
#include "planner/logical/operators.h"

// Binds the SET clause of UPDATE, ON CONFLICT DO UPDATE and MERGE.
namespace aerolith {

class BindContext;
class Scope;

/// Returns the new value of each assigned column, coerced to the column's type. The target table must be the first
/// table in `scope`.
Result<std::vector<AssignmentTarget>> bind_assignments(BindContext& context,
                                                       ast::List<ast::Assignment> assignments,
                                                       const RelationDescriptor& table,
                                                       const Scope& scope);

/// Fails with 428C9 if UPDATE can set the column only to DEFAULT.
Status check_assignable(const ColumnDescriptor& column);

/// Binds the value that SET assigns to one target, without converting it. Returns null for DEFAULT.
Result<ExprPtr> bind_assigned_value(BindContext& context, const ast::Expr& source,
                                    const Scope& scope);

}  // namespace aerolith

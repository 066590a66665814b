#pragma once

#include "planner/bind/scope.h"

namespace aerolith {

class BindContext;

/// Binds a column that a system table had before PostgreSQL 17, as an expression over the table's other columns. Returns
/// null if `ref` names no such column, and fails with 42702 if it is ambiguous. Call it only after ordinary name
/// resolution has failed, so that every query that is valid in PostgreSQL 18 keeps its meaning.
Result<ExprPtr> bind_older_column(BindContext& context, const ast::ColumnRef& ref,
                                  const Scope& scope);

}  // namespace aerolith

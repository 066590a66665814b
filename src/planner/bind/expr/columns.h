#pragma once

#include "catalog/system_columns.h"
#include "parser/ast/expressions.h"
#include "planner/bind/expr_place.h"
#include "planner/bind/variables.h"
#include "planner/logical/operators.h"

// Resolves names in expressions to columns, system columns, whole-row references or variables of the enclosing
// function.
namespace aerolith {

class BindContext;
class Scope;
struct ScopeTable;

/// Binds a possibly qualified name. t.f may mean the call f(t); `place` decides whether that may return a set.
Result<ExprPtr> bind_column_ref(BindContext& context, const ast::ColumnRef& ref, const Scope& scope,
                                ExprPlace place = ExprPlace::kWhere);
/// Binds a column reference in a WHEN condition of MERGE. Fails with 42P10 for system columns other than tableoid.
Result<ExprPtr> bind_merge_column(BindContext& context, const ast::ColumnRef& ref,
                                  const Scope& scope);
/// Binds a system column, adding it to the table's scan on first reference. For system tables the values are constants:
/// xmin is 1, as for rows written by PostgreSQL's bootstrap transaction, and ctid is not supported.
Result<ExprPtr> bind_system_column(BindContext& context, const ScopeTable& table,
                                   const SystemColumn& column, int location);
/// Expands `*` or `alias.*` and appends one item per column to `items`.
Status expand_star(BindContext& context, const ast::ColumnRef& ref, const Scope& scope,
                   std::vector<ProjectItem>& items);
/// Returns the row that `name.*` expands to if `name` is a record variable or a composite argument; otherwise null.
Result<ExprPtr> bind_record_variable(BindContext& context, ast::List<std::string_view> name,
                                     int location);
/// Returns the parameter that holds `variable`, or a row of parameters for a record. If `is_value` is true, an absent
/// record evaluates to NULL rather than to a row of NULLs.
ExprPtr variable_value(const Variables::Variable& variable, int location, bool is_value);

/// Fails with 42501 if the reader has a mask on `table` or a descendant, because xmin is a checksum of the stored row.
Status require_unmasked_xmin(BindContext& context, Oid table);

}  // namespace aerolith

#pragma once

#include "catalog/system_columns.h"
#include "parser/ast/expressions.h"
#include "planner/bind/variables.h"
#include "planner/logical/operators.h"

/// What a name in an expression stands for: a column, a system column, a table's row, or a
/// variable of the function that the SQL is of.
namespace aerolith {

class BindContext;
class Scope;
struct ScopeTable;

Result<ExprPtr> bind_column_ref(BindContext& context, const ast::ColumnRef& ref,
                                const Scope& scope);
/// The same in a WHEN condition of MERGE.
Result<ExprPtr> bind_merge_column(BindContext& context, const ast::ColumnRef& ref,
                                  const Scope& scope);
/// Read only where it is named. Rows of system tables are from when the database was made, as
/// PostgreSQL's first transaction says.
Result<ExprPtr> bind_system_column(BindContext& context, const ScopeTable& table,
                                   const SystemColumn& column, int location);
Status expand_star(BindContext& context, const ast::ColumnRef& ref, const Scope& scope,
                   std::vector<ProjectItem>& items);
/// The record that `name.*` stands for where no table is called so; null: none.
Result<ExprPtr> bind_record_variable(BindContext& context, ast::List<std::string_view> name,
                                     int location);
ExprPtr variable_value(const Variables::Variable& variable, int location, bool is_value);

}  // namespace aerolith

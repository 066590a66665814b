#pragma once

#include "parser/ast/expr.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/operators.h"

// Binds expressions that are evaluated over a single table row outside any query: defaults, CHECK constraints and
// index expressions.
namespace aerolith {

class BindContext;
class Collations;
class Scope;
struct ScopeTable;

/// Binds an expression that may reference the columns `row` of one table, such as a CHECK constraint or an index
/// expression. If `row` is empty, the expression cannot reference any column.
Result<ExprPtr> bind_table_expression(BindContext& context, const ast::Expr& syntax,
                                      const RelationDescriptor* table,
                                      const std::vector<ScanColumn>& row, ExprPlace place);
/// Binds an expression that is not part of a query over the tables in `scope`. `collations` must already know their
/// columns; see Collations::learn().
Result<ExprPtr> bind_in_row_scope(BindContext& context, const ast::Expr& syntax, const Scope& scope,
                                  Collations& collations, ExprPlace place);

/// Adds columns of the relation `owner` to the scope, as a table named `alias`. `is_unqualified`
/// is false if references must name the alias. The result is valid until the next table is added.
ScopeTable& add_row_to_scope(BindContext& context, const std::vector<ScanColumn>& row, Oid owner,
                             std::string_view alias, bool is_unqualified, Scope& scope);

/// Returns whether `column` or its type has a default. For a column of a view, either overrides the base column's default.
bool has_declared_default(const ColumnDescriptor& column, const Catalog& catalog);
/// Returns the default value of `column`, coerced to the column's type: its DEFAULT expression, its next identity
/// value, or NULL.
Result<ExprPtr> bind_default(BindContext& context, const ColumnDescriptor& column);
/// Coerces `value` to the type of `column`. Fails with 42804 if there is no assignment cast.
Result<ExprPtr> assign_to_column(BindContext& context, ExprPtr value,
                                 const ColumnDescriptor& column);
/// Binds the key expressions and the predicate of `index` over the columns `row`.
Result<IndexExpressions> bind_index(BindContext& context, const RelationDescriptor& table,
                                    const IndexDescriptor& index,
                                    const std::vector<ScanColumn>& row);
/// Adds the bound expressions of the table's indexes and statistics objects to `scan`, so that the planner can match
/// conditions against them.
void bind_scan_indexes(BindContext& context, LogicalScan& scan);

}  // namespace aerolith

#pragma once

#include "parser/ast/expr.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/operators.h"

/// Expressions that stand in no query, but over one row of a table: defaults, checks, what
/// indexes compute.
namespace aerolith {

class BindContext;
class Collations;
class Scope;
struct ScopeTable;

/// An expression that may name the columns of one table (CHECK, index expressions), or none
/// (`row` empty).
Result<ExprPtr> bind_table_expression(BindContext& context, const ast::Expr& syntax,
                                      const RelationDescriptor* table,
                                      const std::vector<ScanColumn>& row, ExprPlace place);
/// The same over the rows in `scope`, whose collations `collations` has learned.
Result<ExprPtr> bind_in_row_scope(BindContext& context, const ast::Expr& syntax, const Scope& scope,
                                  Collations& collations, ExprPlace place);

/// Adds columns of the relation `owner` to the scope, as a table named `alias`. `is_unqualified`
/// is false if references must name the alias. The result is valid until the next table is added.
ScopeTable& add_row_to_scope(BindContext& context, const std::vector<ScanColumn>& row, Oid owner,
                             std::string_view alias, bool is_unqualified, Scope& scope);

/// The default of a column converted to its type: its DEFAULT, identity, or NULL.
Result<ExprPtr> bind_default(BindContext& context, const ColumnDescriptor& column);
/// The value converted to the column's type.
Result<ExprPtr> assign_to_column(BindContext& context, ExprPtr value,
                                 const ColumnDescriptor& column);
/// Expressions and predicate of an index over the columns `row`.
Result<IndexExpressions> bind_index(BindContext& context, const RelationDescriptor& table,
                                    const IndexDescriptor& index,
                                    const std::vector<ScanColumn>& row);
/// So that the planner sees which conditions an index on an expression serves.
void bind_scan_indexes(BindContext& context, LogicalScan& scan);

}  // namespace aerolith

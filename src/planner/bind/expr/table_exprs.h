#pragma once

#include "parser/ast/expr.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/operators.h"

/// Expressions that stand in no query, but over one row of a table: defaults, checks, what
/// indexes compute.
namespace aerolith {

class BindContext;

/// An expression that may name the columns of one table (CHECK, index expressions), or none
/// (`row` empty).
Result<ExprPtr> bind_table_expression(BindContext& context, const ast::Expr& syntax,
                                      const RelationDescriptor* table,
                                      const std::vector<ScanColumn>& row, ExprPlace place);
/// Stored SQL over the table's columns, for which nobody needs a privilege; null: it is empty.
Result<ExprPtr> bind_stored(BindContext& context, const std::string& sql,
                            const RelationDescriptor& table, const std::vector<ScanColumn>& row);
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

#pragma once

#include "parser/ast/expressions.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

// Row values: ROW(...), whole-row references, their fields and comparisons.
namespace aerolith {

class BindContext;
class Scope;
struct RowField;
struct ScopeTable;

/// Binds the fields of a row constructor, expanding t.* in place.
Result<std::vector<ExprPtr>> bind_row_fields(BindContext& context, ast::ExprList row,
                                             const Scope& scope, ExprPlace place);
Result<ExprPtr> bind_row(BindContext& context, const ast::RowExpr& row, const Scope& scope,
                         ExprPlace place);
/// Returns a row of all columns of `table`. If `is_value` is true, the row is used as a value rather than expanded into
/// columns, so it is NULL where an outer join found no match.
ExprPtr whole_row(BindContext& context, const ScopeTable& table, int location, bool is_value);
/// Returns the row for `alias.*` or `(row).*`, or null if `expr` is neither. If `is_value` is true, the row is NULL
/// where an outer join found no match.
Result<ExprPtr> bind_row_star(BindContext& context, const ast::Expr& expr, const Scope& scope,
                              ExprPlace place, bool is_value = false);
/// Expands (record).* into a row of its fields. Returns null if the fields are unknown.
ExprPtr expand_fields(BindContext& context, const Expr& record, int location);

/// Returns an expression that selects the field at the 0-based `position` of `record`.
ExprPtr field_of(ExprPtr record, std::size_t position, const RowField& field, int location);
/// Selects a field of `row` by name. Fails with 42703 if there is no such field and with 42809 if `row` is not
/// composite.
Result<ExprPtr> select_field(BindContext& context, ExprPtr row, std::string_view field,
                             int location);
/// Binds IS [NOT] NULL on a row constructor. A row IS NULL if all its fields are NULL, and IS NOT NULL if none is.
Result<ExprPtr> bind_row_null_test(ExprPtr row, bool negated, int location);
/// Expands a row comparison with the operator `name` into comparisons of the fields.
Result<ExprPtr> compare_rows(BindContext& context, std::string_view name, std::vector<ExprPtr> left,
                             std::vector<ExprPtr> right, int location);

}  // namespace aerolith

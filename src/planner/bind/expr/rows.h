#pragma once

#include "parser/ast/expressions.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

/// Row values: ROW(...), whole-row references, their fields and comparisons.
namespace aerolith {

class BindContext;
class Scope;
struct RowField;
struct ScopeTable;

/// The fields, with those that t.* stands for.
Result<std::vector<ExprPtr>> bind_row_fields(BindContext& context, ast::ExprList row,
                                             const Scope& scope, ExprPlace place);
Result<ExprPtr> bind_row(BindContext& context, const ast::RowExpr& row, const Scope& scope,
                         ExprPlace place);
/// `is_value`: not only its columns are wanted, so that it is NULL where an outer join found
/// none.
ExprPtr whole_row(BindContext& context, const ScopeTable& table, int location, bool is_value);
/// The row `alias.*` or `(row).*` stands for; null when the syntax is neither.
Result<ExprPtr> bind_row_star(BindContext& context, const ast::Expr& expr, const Scope& scope,
                              ExprPlace place, bool is_value = false);
/// Returns a row of the fields that (record).* stands for; null if they are not known.
ExprPtr expand_fields(BindContext& context, const Expr& record, int location);

ExprPtr field_of(ExprPtr record, std::size_t position, const RowField& field, int location);
Result<ExprPtr> select_field(BindContext& context, ExprPtr row, std::string_view field,
                             int location);
/// A row is NULL when all its fields are, and not NULL when none is.
Result<ExprPtr> bind_row_null_test(ExprPtr row, bool negated, int location);
Result<ExprPtr> compare_rows(BindContext& context, std::string_view name, std::vector<ExprPtr> left,
                             std::vector<ExprPtr> right, int location);

}  // namespace aerolith

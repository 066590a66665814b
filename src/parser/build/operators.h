#pragma once

#include "parser/ast/expressions.h"
#include "parser/ast/select.h"
#include "parser/ast/type_name.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds an expr or restrictedExpr rule, applying operator precedence.
const ast::Expr* expr(BuildContext& b, Cursor c);
/// Builds an exprList rule.
ast::ExprList expr_list(BuildContext& b, Cursor c);
/// Reads operands and operators of precedence `minimum` or higher. `restricted` is true within a restrictedExpr.
const ast::Expr* climb(BuildContext& b, Cursor& c, int minimum, bool restricted);
/// Returns `-value`. The sign of a numeric constant becomes part of the constant.
const ast::Expr* negate(BuildContext& b, const ast::Expr* value, int location);
/// Returns an operator expression. `left` is null for a prefix operator.
ast::Operator* make_operator(BuildContext& b, ast::OperatorKind kind, ast::ObjectName name,
                             const ast::Expr* left, const ast::Expr* right, int location);
/// Returns `NOT value`.
const ast::Expr* make_not(BuildContext& b, const ast::Expr* value, int location);
/// Returns a call of pg_catalog.`name`. `sql_syntax` marks a call that was written with keywords.
const ast::Expr* make_call(BuildContext& b, std::string_view name,
                           std::initializer_list<const ast::Expr*> arguments, int location,
                           bool sql_syntax = true);
const ast::Expr* make_call(BuildContext& b, std::string_view name, ast::ExprList arguments,
                           int location, bool sql_syntax = true);
/// Returns `value::type`.
const ast::Expr* make_cast(BuildContext& b, const ast::Expr* value, const ast::TypeName* type,
                           int location);
/// Returns a subquery expression.
ast::SubLink* make_sublink(BuildContext& b, ast::SubLinkKind kind,
                           const ast::SelectStatement* query, int location);
/// Reads the expression that is the next child of `c`.
const ast::Expr* expr_next(BuildContext& b, Cursor& c);
/// Reads an expression and the parentheses around it.
const ast::Expr* enclosed_expr(BuildContext& b, Cursor& c);
/// Reads the restrictedExpr that is the next child of `c`, up to the first operator that it may not contain.
const ast::Expr* restricted_expr(BuildContext& b, Cursor& c);

}  // namespace aerolith::build

#pragma once

#include "parser/ast/expressions.h"
#include "parser/ast/select.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds an operand, including its subscripts, field selections and casts.
const ast::Expr* primary(BuildContext& b, Cursor c);
/// Returns true if the token type is a function without parentheses, such as CURRENT_DATE.
bool is_value_function(std::uint32_t word);
/// Returns true if a sqlFunction rule is only a keyword that is used as a name.
bool is_bare_name(Cursor function);
/// Reads any subscripts and field selections.
std::vector<ast::IndirectionStep> steps(BuildContext& b, Cursor& c);
/// Returns the children of the parenthesis that `primary` consists of. Any other operand is a syntax error.
Cursor only_parenthesis(BuildContext& b, Cursor primary, std::uint32_t token);
/// Returns the query in a parenthesis rule, or null if the rule contains expressions.
const ast::SelectStatement* query_in_parenthesis(BuildContext& b, Cursor c);
/// Builds the constant of an INTEGER or NUMERIC token.
const ast::Expr* number_constant(BuildContext& b, std::uint32_t token);
/// Returns an integer constant.
const ast::Expr* integer_constant(BuildContext& b, int value, int location);

}  // namespace aerolith::build

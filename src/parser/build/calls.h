#pragma once

#include "parser/ast/expressions.h"
#include "parser/ast/select.h"
#include "parser/ast/sort.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds a call of `name` from a callTail rule.
const ast::Expr* call(BuildContext& b, ast::ObjectName name, Cursor c, int location);
/// Reads the optional FILTER and OVER clauses into `call`.
void filter_and_window(BuildContext& b, Cursor& c, ast::FunctionCall& call);
/// Builds a call of `name` from a callArguments rule.
ast::FunctionCall* plain_call(BuildContext& b, ast::ObjectName name, Cursor c, int location);
/// Builds a function argument, and reports in `variadic` whether it is marked VARIADIC.
ast::FunctionArgument argument(BuildContext& b, Cursor c, bool& variadic);
/// Builds the items of ORDER BY.
ast::List<ast::SortItem> sort_clause(BuildContext& b, Cursor c);
/// Builds a windowSpec rule.
ast::WindowDefinition window(BuildContext& b, Cursor c, int location);

}  // namespace aerolith::build

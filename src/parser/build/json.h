#pragma once

#include "parser/ast/expressions.h"
#include "parser/ast/json.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds an SQL/JSON constructor, aggregate or query function.
const ast::Expr* json_function(BuildContext& b, Cursor c);
/// Builds an expression with an optional FORMAT JSON.
const ast::Expr* json_input(BuildContext& b, Cursor c);
/// Reads an optional FORMAT JSON clause.
ast::JsonFormat json_format(BuildContext& b, Cursor& c);
/// Reads the JSON predicate after IS [NOT], and applies it to `value`.
const ast::Expr* json_test(BuildContext& b, Cursor& c, const ast::Expr* value, int location);
/// Reads the optional ON EMPTY and ON ERROR clauses.
void json_behaviors(BuildContext& b, Cursor& c, ast::JsonBehavior& empty, ast::JsonBehavior& error);
/// Reads the optional WRAPPER and QUOTES clauses into `query`.
void json_shapes(Cursor& c, ast::JsonQuery& query);
/// Reads an optional PASSING clause.
ast::List<ast::FunctionArgument> json_passing(BuildContext& b, Cursor& c);

}  // namespace aerolith::build

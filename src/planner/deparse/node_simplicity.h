#pragma once

#include "planner/logical/expr.h"

namespace aerolith {

/// Returns the name of `type` for use in a cast. For example, character without a length is printed as bpchar.
std::string type_text(Type type);

/// Returns whether `expr` is an explicit or implicit cast.
bool is_cast(const Expr& expr);
bool is_implicit_cast(const Expr& expr);
/// Returns the operand of a cast. For a cast to a type with a modifier, skips the plain cast that the binder generated
/// below it.
const Expr& cast_operand(const Expr& expr);
/// Returns whether `node` needs no parentheses inside `parent` when pretty-printing, like PostgreSQL's isSimpleNode().
bool is_simple_node(const Expr& node, const Expr& parent);

}  // namespace aerolith

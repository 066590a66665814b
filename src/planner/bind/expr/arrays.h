#pragma once

#include "parser/ast/expressions.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

// Binds ARRAY[...] and subscripts of arrays, jsonb, `name` and geometric types.
namespace aerolith {

class BindContext;
class Scope;

/// Binds an array constructor. `wanted` is the element type given by an enclosing cast, or kInvalidOid to infer it.
Result<ExprPtr> bind_array(BindContext& context, const ast::ArrayExpr& array, const Scope& scope,
                           ExprPlace place, Oid wanted);
/// Converts jsonb subscripts to a text[] path. Path semantics differ from `->` in that a scalar has no elements.
Result<ExprPtr> json_subscripts(BindContext& context, ast::List<ast::IndirectionStep> steps,
                                const Scope& scope, ExprPlace place);
/// Returns the error (42804) for a subscript on a value of `type`.
Error no_subscripts(Type type, int location);

/// Returns the type of a subscript of a fixed-size geometric type: float8 for point and line, point for lseg and box.
/// Returns kInvalidOid for other types.
Oid geometric_element_type(Oid type);
Result<ExprPtr> bind_subscripts(BindContext& context, ExprPtr operand,
                                ast::List<ast::IndirectionStep> steps, const Scope& scope,
                                ExprPlace place, int location);

}  // namespace aerolith

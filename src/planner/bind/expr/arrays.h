#pragma once

#include "parser/ast/expressions.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

/// ARRAY[...], and the subscripts of arrays, jsonb, names and shapes.
namespace aerolith {

class BindContext;
class Scope;

/// `wanted`: the elements' type, where a cast says it; else invalid.
Result<ExprPtr> bind_array(BindContext& context, const ast::ArrayExpr& array, const Scope& scope,
                           ExprPlace place, Oid wanted);
/// Subscripts of a jsonb as an array of texts. They are a path: other than for `->`, a scalar has no
/// elements.
Result<ExprPtr> json_subscripts(BindContext& context, ast::List<ast::IndirectionStep> steps,
                                const Scope& scope, ExprPlace place);
/// What a subscript gives of a shape of fixed size, a number or a point; of other types invalid.
Oid shape_part_type(Oid type);
Result<ExprPtr> bind_subscripts(BindContext& context, ExprPtr operand,
                                ast::List<ast::IndirectionStep> steps, const Scope& scope,
                                ExprPlace place, int location);

}  // namespace aerolith

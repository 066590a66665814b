#pragma once

#include "parser/ast/expressions.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

/// Calls of aggregates, and GROUPING. Each is computed by the innermost query whose columns it
/// reads: SELECT (SELECT sum(t.a)) FROM t sums over t, once, and the subquery sees the sum.
namespace aerolith {

class BindContext;
class Scope;
struct ResolvedCall;

Result<ExprPtr> bind_aggregate(BindContext& context, const ast::FunctionCall& call,
                               ResolvedCall& resolved, std::vector<ExprPtr> arguments,
                               const Scope& scope, ExprPlace place);
/// f(direct) WITHIN GROUP (ORDER BY key): the sorted keys are the last arguments.
Result<ExprPtr> bind_ordered_set(BindContext& context, const ast::FunctionCall& call,
                                 std::vector<ExprPtr> arguments, const Scope& scope,
                                 ExprPlace place);
Result<ExprPtr> bind_grouping(BindContext& context, const ast::GroupingExpr& syntax,
                              const Scope& scope, ExprPlace place);

}  // namespace aerolith

#pragma once

#include "parser/ast/expressions.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

// Binds aggregate calls and GROUPING. An aggregate belongs to the innermost query whose columns it references. For
// example, SELECT (SELECT sum(t.a)) FROM t sums over t once, and the subquery sees the result.
namespace aerolith {

class BindContext;
class Scope;
struct ResolvedCall;

/// Binds the call of the aggregate `resolved`. Fails with 42803 if `place` does not allow aggregates or if calls are
/// nested.
Result<ExprPtr> bind_aggregate(BindContext& context, const ast::FunctionCall& call,
                               ResolvedCall& resolved, std::vector<ExprPtr> arguments,
                               const Scope& scope, ExprPlace place);
/// Binds f(direct arguments) WITHIN GROUP (ORDER BY keys). The sort keys are appended to `arguments`.
Result<ExprPtr> bind_ordered_set(BindContext& context, const ast::FunctionCall& call,
                                 std::vector<ExprPtr> arguments, const Scope& scope,
                                 ExprPlace place);
Result<ExprPtr> bind_grouping(BindContext& context, const ast::GroupingExpr& syntax,
                              const Scope& scope, ExprPlace place);

}  // namespace aerolith

#pragma once

#include "parser/ast/select.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

// Binds window function calls, window definitions and frames, and plans the window operators.
namespace aerolith {

class BindContext;
class Scope;
struct ResolvedCall;
struct SelectLevel;

Result<ExprPtr> bind_window_call(BindContext& context, const ast::FunctionCall& call,
                                 ResolvedCall& resolved, std::vector<ExprPtr> arguments,
                                 const Scope& scope, ExprPlace place);
/// Validates all windows of the WINDOW clause, including unused ones.
Status check_named_windows(BindContext& context, const ast::SelectStatement& select,
                           const Scope& scope);
/// Adds window operators on top of `level.plan` and replaces the window calls in the targets with their results. Calls
/// over the same window share an operator; operators with more sort keys are evaluated first.
void plan_windows(BindContext& context, SelectLevel& level);

}  // namespace aerolith

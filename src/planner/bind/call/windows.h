#pragma once

#include "parser/ast/select.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

/// Calls with OVER, their windows and frames, and the operators that compute them.
namespace aerolith {

class BindContext;
class Scope;
struct ResolvedCall;
struct SelectLevel;

Result<ExprPtr> bind_window_call(BindContext& context, const ast::FunctionCall& call,
                                 ResolvedCall& resolved, std::vector<ExprPtr> arguments,
                                 const Scope& scope, ExprPlace place);
/// Named windows must be right even when nobody uses them.
Status check_named_windows(BindContext& context, const ast::SelectStatement& select,
                           const Scope& scope);
/// Calls over the same window share an operator; those with the longest sort order come first.
void plan_windows(BindContext& context, SelectLevel& level);

}  // namespace aerolith

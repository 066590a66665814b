#pragma once

#include "planner/bind/bound_statement.h"
#include "planner/bind/expr_place.h"

/// Calls of functions and procedures: finds what is called, and hands aggregates and window
/// functions on.
namespace aerolith {

class BindContext;
class Scope;
struct ResolvedCall;

/// Built-in functions, and those of the catalog that the search path finds. `is_syntax`: the parser
/// chose the name, so it may be that of an internal function.
Result<ResolvedCall> resolve_call(BindContext& context, const ast::ObjectName& name,
                                  std::span<const ExprPtr> arguments, bool variadic_call,
                                  int location, bool is_syntax = false);
Result<ExprPtr> bind_function(BindContext& context, const ast::FunctionCall& call,
                              const Scope& scope, ExprPlace place);
Result<BoundCall> bind_call(BindContext& context, const ast::FunctionCall& call);
Result<ExprPtr> call_builtin(BindContext& context, std::string_view name,
                             std::vector<ExprPtr> arguments, int location);

}  // namespace aerolith

#pragma once

#include "planner/bind/bound_statement.h"
#include "planner/bind/expr_place.h"

// Binds function and procedure calls. Aggregates and window functions are delegated to aggregates.h and windows.h.
namespace aerolith {

class BindContext;
class Scope;
struct ResolvedCall;

/// Resolves a call among the built-in functions and the user-defined functions on the search path, and records the
/// privileges it needs. `arguments` are in the written order. Only a name that the parser generated may refer to an
/// internal function; otherwise that fails with 42501. Errors refer to the routine as a `noun`.
Result<ResolvedCall> resolve_call(BindContext& context, const ast::FunctionCall& call,
                                  std::span<const ExprPtr> arguments,
                                  std::string_view noun = "function");
Result<ExprPtr> bind_function(BindContext& context, const ast::FunctionCall& call,
                              const Scope& scope, ExprPlace place);
/// Binds (value).name as a field of `value` or, if there is no such field, as the call name(value).
Result<ExprPtr> bind_field_or_call(BindContext& context, ExprPtr value, std::string_view name,
                                   ExprPlace place, int location);
/// Records the call of a set-returning operator and the privileges that it needs. Fails with 0A000 if `place` allows no
/// sets.
Status use_set_operator(BindContext& context, const Expr& call, ExprPlace place);
/// Binds a CALL statement. Fails with 42809 if the routine is not a procedure.
Result<BoundCall> bind_call(BindContext& context, const ast::FunctionCall& call);
/// Returns a call of the built-in scalar function pg_catalog.`name` with the already bound `arguments`.
Result<ExprPtr> call_builtin(BindContext& context, std::string_view name,
                             std::vector<ExprPtr> arguments, int location);

/// Passes a resolved call of a function or an operator to its NativeFunction::bind, if it has one.
Status bind_native_call(BindContext& context, Expr& call);

}  // namespace aerolith

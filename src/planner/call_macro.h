#pragma once

#include "parser/ast/expressions.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

namespace aerolith {

class BindContext;
class Scope;

/// An expression that is written like a call, but binds its own arguments, for example because one of them determines
/// the type of the result.
struct CallMacro {
    std::string_view name;  ///< without a schema
    /// Binds a call that has this name, with any schema or none. Returns null to have it resolved as a function.
    Result<ExprPtr> (*bind)(BindContext& context, const ast::FunctionCall& call, const Scope& scope,
                            ExprPlace place) = nullptr;
};

/// Returns the macros of this server. Only install_feature() changes the list.
std::vector<CallMacro>& call_macros();

}  // namespace aerolith

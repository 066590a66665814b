#pragma once

#include "planner/bind/expr/arrays.h"

// Binds the text subscripts of an extension's type, such as hstore.
namespace aerolith {

/// Returns whether `type` is an extension's type that can be subscripted.
bool has_native_subscript(Type type);
/// Binds `whole[key]`. If `value` is not null, returns instead `whole` with that element replaced by the text `value`.
/// REQUIRES: has_native_subscript(whole->type).
Result<ExprPtr> bind_native_subscript(BindContext& context, ExprPtr whole,
                                      ast::List<ast::IndirectionStep> steps, ExprPtr value,
                                      const Scope& scope, ExprPlace place);

}  // namespace aerolith

#pragma once

#include "planner/bind/binder.h"

namespace aerolith {

/// Resolves the type of a column, domain, parameter or result. Fails with 0A000, instead of 42704, for a built-in type
/// of PostgreSQL that dumps can name and that does not exist here.
Result<Type> bind_declared_type(const ast::TypeName& type, Binder& binder);

/// Like bind_declared_type(), for a column or domain, but applies replace_removed_type().
Result<Type> bind_stored_type(const ast::TypeName& type, Binder& binder, EvalContext& eval);

}  // namespace aerolith

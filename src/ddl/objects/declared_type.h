#pragma once

#include "planner/bind/binder.h"

namespace aerolith {

/// Resolves the type of a column, domain, parameter or result. Fails with 0A000, instead of 42704, for a built-in type
/// of PostgreSQL that dumps can name and that does not exist here.
Result<Type> bind_declared_type(const ast::TypeName& type, Binder& binder);

}  // namespace aerolith

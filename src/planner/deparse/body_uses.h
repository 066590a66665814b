#pragma once

#include <set>

#include "planner/bind/binder.h"

namespace aerolith {

/// Relations, columns and functions of the catalog that the statements of a function of language SQL
/// name. One that makes sense only in a call, for it names a field of an argument, adds nothing.
Result<std::set<ObjectUse>> uses_of_body(const FunctionDescriptor& function,
                                         BindEnvironment environment);

}  // namespace aerolith

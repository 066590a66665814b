#pragma once

#include <set>

#include "planner/bind/binder.h"
#include "planner/deparse/stored_sql.h"

namespace aerolith {

/// Relations, columns and functions of the catalog that the statements of a function of language SQL
/// name. One that makes sense only in a call, for it names a field of an argument, adds nothing.
Result<std::set<ObjectUse>> uses_of_body(const FunctionDescriptor& function,
                                         BindEnvironment environment);

/// A body in the standard's way as it is stored, with its queries printed anew. Statements that
/// cannot be printed, as changes of rows, stay as they are.
Result<std::string> stored_body(const FunctionDescriptor& function, BindEnvironment environment,
                                const PrintOptions& options);
/// The same as RETURN ..., or BEGIN ATOMIC ... END.
Result<std::string> shown_body(const FunctionDescriptor& function, BindEnvironment environment,
                               const PrintOptions& options);

}  // namespace aerolith

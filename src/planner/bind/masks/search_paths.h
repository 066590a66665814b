#pragma once

#include "catalog/column_masks.h"
#include "planner/bind/bind_environment.h"

// A function that resolves names with a masked role's search path can be made to pass the stored values to that role's
// functions, or to its temporary tables and domains.
namespace aerolith {

/// Returns the functions that users have written, among `uses` and the functions that these are known to call.
std::vector<RoutinePtr> called_functions(std::vector<ObjectUse> uses, const Catalog& catalog);

/// Returns a function whose names the caller can redirect, among `uses` and the functions that they call, or null.
RoutinePtr find_redirectable_function(std::vector<ObjectUse> uses, const Catalog& catalog);

/// The hint of an error about such a function.
inline constexpr char kFixedPathHint[] =
    "Add SET search_path to the function, with pg_temp last and without \"$user\".";

/// Fails with 42501 if a function in `uses` has a fixed path with a schema in which the current role, or a role that can
/// become it, can create objects, and `table` has masks for that role.
Status require_trusted_schemas(std::vector<ObjectUse> uses, const RelationDescriptor& table,
                               std::int16_t column, const BindEnvironment& environment);

/// Fails with 42501 if a redirectable function in `uses` could receive the stored value of the masked `column`.
/// Includes require_trusted_schemas().
Status require_fixed_paths(std::vector<ObjectUse> uses, const RelationDescriptor& table,
                           std::int16_t column, const BindEnvironment& environment);

}  // namespace aerolith

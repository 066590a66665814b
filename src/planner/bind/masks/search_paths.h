#pragma once

#include "catalog/column_masks.h"

// A function that resolves names with a masked role's search path can be made to pass the stored values to that role's
// functions, or to its temporary tables and domains.
namespace aerolith {

/// Returns a function whose names the caller can redirect, among `uses` and the functions that they call, or null.
RoutinePtr find_redirectable_function(std::vector<ObjectUse> uses, const Catalog& catalog);

/// The hint of an error about such a function.
inline constexpr char kFixedPathHint[] =
    "Add SET search_path to the function, with pg_temp last and without \"$user\".";

/// Fails with 42501 if such a function in `uses` could receive the stored value of the masked `column`.
Status require_fixed_paths(std::vector<ObjectUse> uses, const RelationDescriptor& table,
                           std::int16_t column, const Catalog& catalog);

}  // namespace aerolith

#pragma once

#include "catalog/function_descriptor.h"
#include "functions/function.h"

// User-defined aggregates with a state of type `internal`. Their support functions exist only in the catalog, so the
// built-in aggregate that has the same functions in PostgreSQL computes the result. Thread-safe.
namespace aerolith {

inline constexpr Oid kInternalStateType = 2281;

/// Returns the catalog-only support function with this name, or null if there is none. It cannot be called.
const ScalarFunction* aggregate_support_function(std::string_view name);

/// Returns the built-in aggregate with the transition and final functions of `method`, or null if there is none.
const AggregateFunction* equivalent_aggregate(const AggregateMethod& method);

/// Returns pg_aggregate.aggkind: n normal, o ordered-set, h hypothetical-set.
char aggregate_kind(const AggregateDefinition& aggregate);
char aggregate_kind(const AggregateFunction& built_in);

/// Returns the serialization and deserialization functions that belong to a built-in combine function, or invalid OIDs.
std::pair<Oid, Oid> serialization_functions(Oid combine);

}  // namespace aerolith

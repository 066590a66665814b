#pragma once

#include <span>

#include "functions/function.h"

namespace aerolith {

// The internal functions that run Boost.Graph. Their first arguments are the number of vertices and an array of edges, each
// of which is `source * kGraphVertexLimit + destination` with vertices numbered from 1. They return a row for each vertex,
// in order.
inline constexpr std::int64_t kGraphVertexLimit = std::int64_t{1} << 31;
/// Takes a damping factor too. The ranks add up to 1.
inline constexpr Oid kGraphRanksFunction = 16311;
/// Returns a number that the vertices of one weakly connected component share.
inline constexpr Oid kGraphComponentsFunction = 16312;

std::span<const SetFunctionSpec> graph_algorithm_functions();

}  // namespace aerolith

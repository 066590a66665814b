#pragma once

#include "planner/logical/spatial_calls.h"

namespace aerolith {

/// Returns the estimated fraction of the pairs of one of `values` and one of `operands` that pass the test of `match`.
/// Both are samples, such as the bounds of a histogram, and they may be the same span. Returns nullopt if they are too
/// small or have other types than the arguments.
std::optional<double> spatial_selectivity(const SpatialMatch& match, std::span<const Value> values,
                                          std::span<const Value> operands, double radius);

}  // namespace aerolith

#pragma once

#include <span>

#include "catalog/statistics.h"

namespace aerolith {

/// Computes the statistics of the most common paths from a uniform sample of a jsonb column, which includes its NULLs.
/// Each path has at most `target` common values and histogram buckets.
std::vector<PathStatistics> summarise_paths(std::span<const Value* const> documents,
                                            double table_rows, std::size_t target);

}  // namespace aerolith

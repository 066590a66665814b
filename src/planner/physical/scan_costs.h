#pragma once

#include <algorithm>

namespace aerolith {

// In microseconds of one core, from the measurements behind the storage design.
inline constexpr double kSeekCost = 4;
inline constexpr double kRowCost = 0.12;
inline constexpr double kLookupCost = 2.2;
inline constexpr double kSortRowCost = 0.15;

/// Of rows whose keys come in their order. Many are picked out of a scan, which asks nothing of the
/// others.
inline double named_rows_cost(double share, double table_rows) {
    const double rows = std::max(1.0, table_rows * share);
    return std::min(rows * (kRowCost + kLookupCost), (table_rows / 2 + rows) * kRowCost);
}

}  // namespace aerolith

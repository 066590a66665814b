#pragma once

#include <algorithm>

#include "planner/logical/operators.h"

namespace aerolith {

// In microseconds of one core, from the measurements behind the storage design.
inline constexpr double kSeekCost = 4;
inline constexpr double kRowCost = 0.12;
/// Of a row that is read from an entry of an index.
inline constexpr double kEntryCost = 0.2;
inline constexpr double kLookupCost = 2.2;
/// Of a key that is read from an index, kept and sorted.
inline constexpr double kSortedKeyCost = 0.39;

/// An estimate of how much more a look-up costs in a large table, as little of it is in the processor's caches.
inline double cache_miss_factor(double table_rows) {
    return std::clamp(1 + (table_rows - 1e5) / 6e5, 1.0, 2.5);
}

/// Returns the cost of reading the row of an index entry. Such reads are batched, and the rows of a
/// small table stay in the row cache: one takes 0.5 at 8,000 rows and 1.3 at 100,000.
inline double row_fetch_cost(double table_rows) {
    constexpr double kCachedFetchCost = 0.9;
    const double missed = std::clamp((table_rows - 5e4) / 1.5e5, 0.0, 1.0);
    return (kCachedFetchCost + (kLookupCost - kCachedFetchCost) * missed) *
           cache_miss_factor(table_rows);
}

/// Of reading rows in the order of the table's key, from column segments as far as there will be some.
double table_scan_cost(const LogicalScan& scan, double table_rows, double rows);

/// Of rows whose keys come in their order. Many are picked out of a scan, which asks nothing of the
/// others.
inline double named_rows_cost(double share, double table_rows) {
    const double rows = std::max(1.0, table_rows * share);
    return std::min(rows * (kRowCost + kLookupCost), (table_rows / 2 + rows) * kRowCost);
}

}  // namespace aerolith

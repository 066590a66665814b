#pragma once

#include <algorithm>

#include "planner/logical/operators.h"

namespace aerolith {

// Costs are in microseconds of one core, taken from measurements of the storage layer.
inline constexpr double kSeekCost = 4;
inline constexpr double kRowCost = 0.12;
/// The cost of reading a row from an index entry.
inline constexpr double kEntryCost = 0.2;
inline constexpr double kLookupCost = 2.2;
/// The cost of reading a key from an index, buffering it and sorting it.
inline constexpr double kSortedKeyCost = 0.39;

/// Returns the factor by which CPU cache misses make a lookup in a large table more expensive.
inline double cache_miss_factor(double table_rows) {
    return std::clamp(1 + (table_rows - 1e5) / 6e5, 1.0, 2.5);
}

/// Returns the cost of fetching the row of an index entry. Fetches are batched, and the rows of a small table stay in
/// the row cache: a fetch takes 0.5 microseconds at 8,000 rows and 1.3 at 100,000.
inline double row_fetch_cost(double table_rows) {
    constexpr double kCachedFetchCost = 0.9;
    const double missed = std::clamp((table_rows - 5e4) / 1.5e5, 0.0, 1.0);
    return (kCachedFetchCost + (kLookupCost - kCachedFetchCost) * missed) *
           cache_miss_factor(table_rows);
}

/// Returns the cost of reading `rows` rows in key order. Accounts for column segments (cached columnar copies of rows)
/// to the extent that they are expected to exist.
double table_scan_cost(const LogicalScan& scan, double table_rows, double rows);

/// Returns the cost of fetching the fraction `share` of a table by sorted keys. If there are many keys, the rows are
/// picked from a scan that skips the others without evaluating them.
inline double bitmap_fetch_cost(double share, double table_rows) {
    const double rows = std::max(1.0, table_rows * share);
    return std::min(rows * (kRowCost + kLookupCost), (table_rows / 2 + rows) * kRowCost);
}

}  // namespace aerolith

#pragma once

#include <optional>

#include "catalog/statistics.h"

namespace aerolith {

/// Returns a number, or the microseconds of a date, timestamp or interval; nullopt for other types.
std::optional<double> position_of(const Value& value);

// What share of a table's rows has certain values in a column, by its common values and histogram.

/// Whether order_of() knows those that the statistics have, and this one.
bool is_comparable(const ColumnStatistics& column, const Value& value);
/// Below, at or above zero. REQUIRES: they are comparable, and not NULL.
int order_of(const Value& known, const Value& value);

/// REQUIRES: it is comparable.
double share_equal(const ColumnStatistics& column, const Value& value);
/// Values less than the bound, and with `or_equal` that one. Nothing: they cannot be compared with it.
std::optional<double> share_below(const ColumnStatistics& column, const Value& bound,
                                  bool or_equal);
/// Texts that match a pattern of LIKE. Nothing: too few are known.
std::optional<double> share_like(const ColumnStatistics& column, std::string_view pattern,
                                 bool ignores_case);

}  // namespace aerolith

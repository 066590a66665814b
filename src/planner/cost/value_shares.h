#pragma once

#include <optional>

#include "catalog/statistics.h"

namespace aerolith {

/// Returns the value's position on a number line: the number itself, or the microseconds of a date, timestamp or
/// interval. Returns nullopt for other types.
std::optional<double> position_of(const Value& value);

// Selectivity estimates for one column, from its most common values and its histogram.

/// Returns whether order_of() can compare `value` with the values in the statistics. False for NULL.
bool is_comparable(const ColumnStatistics& column, const Value& value);
/// Compares `known`, a value from the statistics, with `value` and returns a negative, zero or positive number.
/// REQUIRES: both are comparable and not NULL.
int order_of(const Value& known, const Value& value);

/// Returns the fraction of rows equal to `value`. REQUIRES: is_comparable().
double equal_fraction(const ColumnStatistics& column, const Value& value);
/// Returns the fraction of rows less than `bound`, or also equal to it if `or_equal` is set. Returns nullopt if `bound`
/// is not comparable.
std::optional<double> fraction_below(const ColumnStatistics& column, const Value& bound,
                                     bool or_equal);
/// Returns the fraction of rows that match a LIKE pattern, or nullopt if the statistics have too few values.
std::optional<double> like_fraction(const ColumnStatistics& column, std::string_view pattern,
                                    bool ignores_case);

}  // namespace aerolith

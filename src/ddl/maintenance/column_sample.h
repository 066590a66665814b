#pragma once

#include "catalog/statistics.h"
#include "types/type_info.h"

namespace aerolith {

/// As in PostgreSQL, longer values are not kept and are assumed to be distinct.
inline constexpr std::size_t kWidestValue = 1024;

/// A column or an expression whose values are sampled.
struct SampledColumn {
    std::int16_t number =
        0;  ///< the attnum, or the negative number of an expression (SampledExpressions)
    Type type;
};

/// One column value of a sampled row.
struct SampledValue {
    Value value;            // the value; NULL also if it is too wide to keep
    std::size_t width = 0;  // in bytes; 0 for SQL NULL
};

/// Measures `value`, and keeps it if it has at most `max_width` bytes.
SampledValue sample_value(Value value, Physical physical, std::size_t max_width = kWidestValue);

/// The sampled values of one column or expression.
struct ColumnSample {
    std::vector<Value> values;
    std::size_t nulls = 0, too_wide = 0;
    double width = 0;  // the sum, in bytes

    void add(SampledValue sampled);
    /// Returns the number of values that are not NULL.
    double count() const { return static_cast<double>(values.size() + too_wide); }
};

/// Computes statistics from a uniform sample of `sampled_rows` of `table_rows` rows, with at most `target` common values
/// and histogram buckets.
ColumnStatistics summarise(ColumnSample sample, std::size_t sampled_rows, double table_rows,
                           std::size_t target, const TypeInfo& info);

/// Estimates the distinct values of `total` rows from `sampled` rows with `distinct` values, of which `once` occur once.
/// Haas and Stokes' Duj1 estimator, as PostgreSQL uses it: n*d / (n - f1 + f1*n/N).
double estimate_distinct(double sampled, double distinct, double once, double total);

}  // namespace aerolith

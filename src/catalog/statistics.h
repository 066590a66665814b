#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/oid.h"
#include "types/value.h"

namespace aerolith {

/// Of the terms that an inverted index has, or would have, of a column: keys, values at their paths,
/// elements, words.
struct CommonTerms {
    std::vector<std::pair<std::string, float>> shares;  ///< of the rows, by term
    float of_others = 0;                                ///< 0: nothing is known
};

/// What ANALYZE learns of a column (PostgreSQL's pg_stats).
struct ColumnStatistics {
    double null_fraction = 0;
    double average_width = 8;
    /// Distinct non-null values: an absolute count.
    double distinct = 0;
    std::vector<Value> common_values;
    std::vector<double> common_frequencies;
    /// Bounds of equally filled buckets over the values that are not common; needs an order.
    std::vector<Value> histogram;
    double correlation = 0;
    CommonTerms terms;  // by its type's default operator class
    /// What some rows have, the same ones for all columns of a table: it tells how they depend on each
    /// other. 0 is NULL, then come the common values, then the buckets, of which there is at least one.
    std::vector<std::uint16_t> sample;
};

struct TableStatistics {
    double rows = 0;
    double bytes = 0;
    std::map<std::int16_t, ColumnStatistics> columns;  // by attnum
};

using TableStatisticsPtr = std::shared_ptr<const TableStatistics>;

}  // namespace aerolith

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/oid.h"
#include "types/value.h"

namespace aerolith {

/// The most common inverted-index terms of a column (JSON keys, values at paths, array elements or words). Collected
/// whether or not such an index exists.
struct CommonTerms {
    /// Pairs of a term and the fraction of rows that contain it, sorted by term.
    std::vector<std::pair<std::string, float>> shares;
    /// The estimated fraction of rows that contain a given term that is not in `shares`. 0 if there are no statistics.
    float other_term_frequency = 0;
};

struct PathStatistics;

/// The statistics that ANALYZE collects for a column (PostgreSQL's pg_stats).
struct ColumnStatistics {
    double null_fraction = 0;
    double average_width = 8;
    /// The number of distinct non-null values. Always an absolute count, never a fraction.
    double distinct = 0;
    std::vector<Value> common_values;
    std::vector<double> common_frequencies;
    /// The bounds of an equi-depth histogram over the values not in `common_values`. Empty if the type has no ordering.
    std::vector<Value> histogram;
    double correlation = 0;
    CommonTerms terms;  // the most common terms, as the type's default operator class extracts them
    /// This column's values in a sample of rows. All columns of a table use the same rows, which reveals correlations
    /// between columns. Each entry is a code: 0 is NULL, followed by the common values and then the histogram buckets
    /// (at least one).
    std::vector<std::uint16_t> sample;
    std::vector<PathStatistics>
        paths;  ///< of a jsonb column: the most common, at most PathStatistics::kMaxPaths
};

/// The values that the documents of a jsonb column have under a sequence of keys, with any arrays in between.
struct PathStatistics {
    static constexpr std::size_t kMaxPaths = 64;

    std::vector<std::string> keys;
    double row_fraction = 0;    ///< the fraction of the rows that have a value
    double values_per_row = 1;  ///< among those rows
    /// Its fractions are relative to all values of the path. Each value is a document that has only this one path, such as
    /// {"items": [{"sku": 7}]}, so that a condition on the column can be evaluated for it.
    ColumnStatistics values;
};

/// The statistics of expressions, by the OID of an index or statistics object and the zero-based position in it.
using ExpressionStatistics = std::map<std::pair<Oid, std::uint32_t>, ColumnStatistics>;

/// The statistics that ANALYZE collects for a statistics object (PostgreSQL's pg_stats_ext).
struct ColumnGroupStatistics {
    /// A number that describes a subset of the columns. Bit i of a mask stands for `columns[i]`.
    struct Measure {
        std::uint8_t subset = 0;
        std::uint8_t dependent = 0;  // one column, for a dependency
        double value = 0;

        void fields(auto& archive) { archive(subset, dependent, value); }
    };

    /// The attnums of the columns, followed by elements of `expression_numbers`.
    std::vector<std::int16_t> columns;
    /// A negative number for each expression of the object. Equal expressions of one table have the same number.
    std::vector<std::int16_t> expression_numbers;
    /// The number of distinct combinations of each subset of two or more columns.
    std::vector<Measure> distinct;
    /// The fraction of rows in which `subset` determines `dependent`, where it is not zero.
    std::vector<Measure> dependencies;
    /// The frequencies of the most common combinations, in descending order.
    std::vector<double> frequencies;
    /// For each column, its values in those combinations: `sample` has one code per combination. Empty if there are none.
    std::vector<ColumnStatistics> common;

    /// Returns the frequency that common combination `item` would have if the columns were independent.
    double base_frequency(std::size_t item) const {
        double product = 1;
        for (const ColumnStatistics& column : common)
            product *= column.sample[item] == 0
                           ? column.null_fraction
                           : column.common_frequencies[column.sample[item] - 1U];
        return product;
    }
};

struct TableStatistics {
    double rows = 0;
    double bytes = 0;
    std::map<std::int16_t, ColumnStatistics> columns;  // by attnum
    ExpressionStatistics expressions;
    std::map<Oid, ColumnGroupStatistics> groups;  // by statistics object
};

using TableStatisticsPtr = std::shared_ptr<const TableStatistics>;

/// The size of a table according to its statistics.
struct StatisticsTotals {
    double rows = 0;
    double bytes = 0;
};

/// The statistics of a table in a catalog, of which only the totals are always in memory. Thread-safe.
class StoredStatistics {
  public:
    explicit StoredStatistics(StatisticsTotals of_table) : totals(of_table) {}
    virtual ~StoredStatistics() = default;
    /// Returns the statistics, which it may have to read from storage. Never returns null.
    virtual TableStatisticsPtr get() const = 0;

    const StatisticsTotals totals;
};

using StoredStatisticsPtr = std::shared_ptr<const StoredStatistics>;

}  // namespace aerolith

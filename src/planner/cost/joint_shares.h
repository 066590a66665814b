#pragma once

#include <span>

#include "catalog/statistics.h"
#include "functions/function.h"

namespace aerolith {

/// How conditions on several columns of a table depend on each other, as a city and its zip code do:
/// by the rows that ANALYZE has kept of all columns together (ColumnStatistics::sample).
class JointShares {
  public:
    /// The column compares so with one of the values. What it cannot judge is left out.
    void add(const ColumnStatistics& column, OperatorSpec::Kind comparison,
             std::span<const Value> values);
    /// The share of rows that meet all, over what it would be if they were independent; 1 where the
    /// difference may be chance.
    double dependence() const;
    /// Sorts the sampled rows that meet `range` by a column of the same table, and returns the share
    /// of them that comes before the first one that also meets these conditions. Returns 0 if that
    /// share may be chance.
    double share_before_first(const JointShares& range, const ColumnStatistics& order,
                              bool descending, bool nulls_first) const;

  private:
    /// Clears the flag of each sampled row that does not meet the conditions.
    void clear_mismatches(std::span<std::uint8_t> rows) const;

    struct Column {
        const ColumnStatistics* statistics;
        std::vector<std::uint8_t> may_match;  // by code
    };
    std::vector<Column> columns_;
};

/// The share of the combinations of the columns' values that rows have; 1 unless these are few.
double combination_share(std::span<const ColumnStatistics* const> columns);

}  // namespace aerolith

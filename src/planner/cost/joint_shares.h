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

  private:
    struct Column {
        const ColumnStatistics* statistics;
        std::vector<std::uint8_t> may_match;  // by code
    };
    std::vector<Column> columns_;
};

/// The share of the combinations of the columns' values that rows have; 1 unless these are few.
double combination_share(std::span<const ColumnStatistics* const> columns);

}  // namespace aerolith

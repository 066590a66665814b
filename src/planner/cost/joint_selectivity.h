#pragma once

#include <span>

#include "catalog/statistics.h"
#include "functions/function.h"

namespace aerolith {

/// Estimates the correlation between conditions on several columns of one table, such as a city and its zip code. Uses
/// the row sample that ANALYZE keeps for all columns (ColumnStatistics::sample).
class JointSelectivity {
  public:
    /// add() ignores a longer list of values.
    static constexpr std::size_t kMaxValues = 100;

    /// Adds the condition `column <comparison> ANY (values)`. A condition that cannot be evaluated on the sample is
    /// ignored.
    void add(const ColumnStatistics& column, OperatorSpec::Kind comparison,
             std::span<const Value> values);
    /// Returns the ratio of the observed selectivity of all conditions to the selectivity they would have if
    /// independent. Returns 1 if the difference is not statistically significant.
    double dependence() const;
    /// Estimates how far an ordered scan reads before its first match. Takes the sampled rows that satisfy `range`,
    /// sorts them by the column `order`, and returns the fraction that precedes the first row that also satisfies this
    /// object's conditions. Returns 0 if that fraction is not statistically significant.
    double fraction_before_first(const JointSelectivity& range, const ColumnStatistics& order,
                                 bool descending, bool nulls_first) const;

    /// `rows` has one flag per sampled row. Clears the flags of the rows that do not meet the conditions.
    void clear_mismatches(std::span<std::uint8_t> rows) const;

  private:
    struct Column {
        const ColumnStatistics* statistics;
        // For each value code in ColumnStatistics::sample: whether it can match
        std::vector<std::uint8_t> may_match;
    };
    std::vector<Column> columns_;
};

/// Returns the fraction of the possible value combinations of `columns` that actually occur. Returns 1 unless the
/// sample shows that only few occur.
double combination_fraction(std::span<const ColumnStatistics* const> columns);

}  // namespace aerolith

#pragma once

#include <optional>

#include "catalog/operator_classes/operator_class.h"
#include "catalog/statistics.h"

namespace aerolith {

/// Estimates the selectivity of inverted-index operators from a column's ANALYZE statistics. Not thread-safe.
class TermSelectivity {
  public:
    /// Both arguments must outlive this object.
    TermSelectivity(const ColumnStatistics& statistics, const OperatorClass& operator_class)
        : statistics_(statistics), class_(operator_class) {}

    /// Returns the fraction of rows that an inverted index would return for the operator `op` with the column on `side`
    /// (0 is left), or nullopt if it cannot be estimated.
    std::optional<double> share(Oid op, std::size_t side, const Value& operand);

  private:
    CommonTerms of_kept_values() const;

    const ColumnStatistics& statistics_;
    const OperatorClass& class_;
    // Terms extracted from the statistics' values, if ANALYZE counted no terms
    std::optional<CommonTerms> sampled_;
};

}  // namespace aerolith

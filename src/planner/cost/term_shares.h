#pragma once

#include <optional>

#include "catalog/operator_classes/operator_class.h"
#include "catalog/statistics.h"

namespace aerolith {

/// Tells how common terms are by what ANALYZE has learnt of a column. For one thread.
class TermShares {
  public:
    /// Both outlive it.
    TermShares(const ColumnStatistics& statistics, const OperatorClass& operator_class)
        : statistics_(statistics), class_(operator_class) {}

    /// The share of rows that an inverted index would name for an operator with the column on
    /// `side`; nothing: there is no telling.
    std::optional<double> share(Oid op, std::size_t side, const Value& operand);

  private:
    CommonTerms of_kept_values() const;

    const ColumnStatistics& statistics_;
    const OperatorClass& class_;
    std::optional<CommonTerms> sampled_;  // where ANALYZE has counted none
};

}  // namespace aerolith

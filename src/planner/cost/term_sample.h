#pragma once

#include <optional>

#include "catalog/operator_classes/operator_class.h"
#include "catalog/statistics.h"

namespace aerolith {

/// Tells how common terms are by the values that ANALYZE has kept of a column. For one thread.
class TermSample {
  public:
    /// Both outlive it.
    TermSample(const ColumnStatistics& statistics, const OperatorClass& operator_class)
        : statistics_(statistics), class_(operator_class) {}

    /// The share of rows that an inverted index would name for an operator with the column on
    /// `side`; nothing: there is no telling.
    std::optional<double> share(Oid op, std::size_t side, const Value& operand);

  private:
    struct Sampled {
        TermList terms;
        double share = 0;  // of the rows that it stands for
    };
    void add(const std::vector<Value>& values, const std::vector<double>& shares);

    const ColumnStatistics& statistics_;
    const OperatorClass& class_;
    std::vector<Sampled> values_;  // taken apart when first asked
};

}  // namespace aerolith

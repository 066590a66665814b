#pragma once

#include <unordered_map>

#include "catalog/operator_classes/operator_class.h"
#include "catalog/statistics.h"

namespace aerolith {

/// Finds the most common inverted-index terms in a sample of a column's values.
class TermCounter {
  public:
    explicit TermCounter(const OperatorClass& operator_class) : class_(operator_class) {}

    /// Counts the terms of one sampled value. `share` is the fraction of the table's rows that the value represents.
    void add(std::string_view value, double share);
    /// Returns up to `most` of the most frequent terms.
    CommonTerms finish(std::size_t most);

  private:
    struct Count {
        double share = 0;
        bool is_repeated = false;
    };
    const OperatorClass& class_;
    TermList terms_;
    std::unordered_map<std::string, Count> counts_;
    double min_share_ = 1;
};

/// Estimates the fraction of rows that match `query`, assuming that terms are independent. REQUIRES: the query is for
/// column 0.
double term_query_fraction(const CommonTerms& terms, const TermQuery& query);

}  // namespace aerolith

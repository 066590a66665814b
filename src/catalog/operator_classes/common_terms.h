#pragma once

#include <unordered_map>

#include "catalog/operator_classes/operator_class.h"
#include "catalog/statistics.h"

namespace aerolith {

/// Finds out which terms are common in a sample of a column.
class TermCounter {
  public:
    explicit TermCounter(const OperatorClass& operator_class) : class_(operator_class) {}

    /// `share`: of the table's rows, that the value stands for.
    void add(std::string_view value, double share);
    CommonTerms finish(std::size_t most);

  private:
    struct Count {
        double share = 0;
        bool is_repeated = false;
    };
    const OperatorClass& class_;
    TermList terms_;
    std::unordered_map<std::string, Count> counts_;
    double least_share_ = 1;
};

/// Of the rows, as if terms came independently of each other. REQUIRES: the query is for column 0.
double share_of_rows(const CommonTerms& terms, const TermQuery& query);

}  // namespace aerolith

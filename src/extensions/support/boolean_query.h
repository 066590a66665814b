#pragma once

#include <functional>

#include "catalog/operator_classes/terms.h"
#include "common/result.h"

namespace aerolith {

/// An expression of operands, !, & and |, as in the types ltxtquery and query_int.
class BooleanQuery {
  public:
    /// Removes an operand from the front of `rest` and returns its canonical form.
    using OperandReader = Result<std::string> (*)(std::string_view& rest);
    /// Fails with 42601 for invalid syntax.
    static Result<BooleanQuery> parse(std::string_view text, OperandReader read);

    /// Returns the canonical text form.
    std::string text() const;
    /// Evaluates the expression, given the truth of each operand.
    bool matches(const std::function<bool(const std::string&)>& holds) const;
    /// Returns an index query for a superset of the matching rows, given one for each operand.
    TermQuery terms(const std::function<TermQuery(const std::string&)>& terms_of) const;

  private:
    struct Step {
        char op = 0;  // 0 for an operand
        std::string operand = {};
    };
    template <class T>
    T reduce(auto of_operand, auto negate, auto combine) const;

    std::vector<Step> steps_;  // in postfix order
};

}  // namespace aerolith

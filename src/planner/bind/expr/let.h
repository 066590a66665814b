#pragma once

#include <vector>

#include "planner/logical/expr.h"

namespace aerolith {

/// Builds an ExprKind::kLet, so that an operand which the binder copies is evaluated only once. The
/// operands that share() returns must not be placed inside the body of another Let.
class Let {
  public:
    /// Returns an expression that is safe to clone: `operand` itself if it can be evaluated twice, and otherwise a
    /// reference to its value.
    ExprPtr share(ExprPtr operand);
    /// Returns `body`, preceded by the evaluation of the operands that were replaced.
    ExprPtr around(ExprPtr body) &&;
    bool empty() const { return values_.empty(); }

  private:
    std::vector<ExprPtr> values_;
};

}  // namespace aerolith

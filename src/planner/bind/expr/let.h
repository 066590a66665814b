#pragma once

#include <vector>

#include "planner/logical/expr.h"

namespace aerolith {

/// Builds a let expression (ExprKind::kLet), which evaluates an operand once although the binder uses it in several
/// places. The operands that share() returns must not be placed inside the body of another Let.
class Let {
  public:
    /// Returns an expression that is safe to clone: `operand` itself if it can be evaluated twice, and otherwise a
    /// reference to its value.
    ExprPtr share(ExprPtr operand);
    /// Returns a let expression that evaluates the operands that share() replaced, and then `body`.
    ExprPtr around(ExprPtr body) &&;
    bool empty() const { return values_.empty(); }

  private:
    std::vector<ExprPtr> values_;
};

}  // namespace aerolith

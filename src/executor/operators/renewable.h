#pragma once

#include "executor/operators/operator.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// An operator that may serve one statement of its plan after another. For a single row, to make
/// and free operators costs a quarter of what it does to run them. The context of each statement has
/// to lie where that of the one before lay.
class RenewableOperator : public Operator {
  public:
    /// By the plan alone: it and all below it can, and pass on one row at most.
    virtual bool is_renewable() const = 0;
    /// Gives up all that is the statement's: transaction, snapshot, settings, values. The next run()
    /// is another's; until then nothing looks at the context. REQUIRES: is_renewable().
    virtual void end_statement() = 0;
};

inline bool can_renew(const Operator& tree) {
    const auto* renewable = dynamic_cast<const RenewableOperator*>(&tree);
    return renewable && renewable->is_renewable();
}

/// REQUIRES: can_renew().
inline void end_statement_of(Operator& tree) {
    static_cast<RenewableOperator&>(tree).end_statement();
}

/// Whether its evaluator keeps nothing of a single row but truth values.
inline bool can_renew(const Expr& expr) {
    bool can = true;
    walk(expr, [&](const Expr& part) {
        switch (part.kind) {
            case ExprKind::kConstant:
            case ExprKind::kSlot:
            case ExprKind::kParameter:
            case ExprKind::kRelabel:
            case ExprKind::kTypmod:
            case ExprKind::kInOut:
            case ExprKind::kAnd:
            case ExprKind::kOr:
            case ExprKind::kNot:
            case ExprKind::kIsNull:
            case ExprKind::kIsNotNull:
                break;
            case ExprKind::kFunction:
                can = can && !part.call().function->routine;
                break;
            default:
                can = false;
        }
    });
    return can;
}

inline bool can_renew(const std::vector<ExprPtr>& exprs) {
    return std::ranges::all_of(exprs, [](const ExprPtr& expr) { return can_renew(*expr); });
}

inline bool can_renew(const std::vector<std::pair<std::size_t, ExprPtr>>& assignments) {
    return std::ranges::all_of(assignments, [](const auto& one) { return can_renew(*one.second); });
}

}  // namespace aerolith

#pragma once

#include "executor/operator.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// An operator that can be reused for successive executions of its plan. For single-row statements, constructing and
/// destroying operators costs a quarter as much as running them. Reused operators keep a reference to the ExecContext,
/// so every execution must construct it at the same address.
class ReusableOperator : public Operator {
  public:
    /// Returns true if this operator and all below it can be reused and produce at most one row. Depends only on the
    /// plan.
    virtual bool is_reusable() const = 0;
    /// Releases all per-statement state: transaction, snapshot, settings and values. The context is not accessed again
    /// until the next run(). REQUIRES: is_reusable().
    virtual void end_statement() = 0;
};

/// Returns true if the operator tree can be reused for another statement.
inline bool can_reuse(const Operator& tree) {
    const auto* reusable = dynamic_cast<const ReusableOperator*>(&tree);
    return reusable && reusable->is_reusable();
}

/// Calls end_statement() on the tree. REQUIRES: can_reuse(tree).
inline void end_statement_of(Operator& tree) {
    static_cast<ReusableOperator&>(tree).end_statement();
}

/// Returns true if the expression's evaluator can be reused: after evaluating a single row, it retains nothing but
/// boolean results.
inline bool can_reuse(const Expr& expr) {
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

inline bool can_reuse(const std::vector<ExprPtr>& exprs) {
    return std::ranges::all_of(exprs, [](const ExprPtr& expr) { return can_reuse(*expr); });
}

inline bool can_reuse(const std::vector<std::pair<std::size_t, ExprPtr>>& assignments) {
    return std::ranges::all_of(assignments, [](const auto& one) { return can_reuse(*one.second); });
}

}  // namespace aerolith

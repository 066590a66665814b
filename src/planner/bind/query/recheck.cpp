#include "planner/bind/query/recheck.h"

namespace aerolith {
namespace {

/// Collects conditions from the scans upward, in their original evaluation order.
void collect(const LogicalOp& op, std::vector<ExprPtr>& out) {
    auto take = [&] { for_each_expr(op, [&](const Expr& expr) { out.push_back(expr.clone()); }); };
    switch (op.kind) {
        case LogicalKind::kFilter:
            collect(op.child(), out);
            return take();
        case LogicalKind::kSort:
            return collect(op.child(), out);
        case LogicalKind::kJoin: {
            const JoinKind join = op.as<LogicalJoin>().join;

            if (join == JoinKind::kInner || join == JoinKind::kLeft) collect(op.child(0), out);
            if (join == JoinKind::kInner || join == JoinKind::kRight) collect(op.child(1), out);
            if (join == JoinKind::kInner) take();
            return;
        }
        default:
            return;
    }
}

}  // namespace

std::vector<ExprPtr> conditions_to_recheck(const LogicalOp& plan) {
    std::vector<ExprPtr> conditions;
    collect(plan, conditions);
    return conditions;
}

}  // namespace aerolith

#include "planner/physical/runtime_constants.h"

#include "planner/nodes/filter.h"
#include "planner/nodes/hash_join.h"
#include "planner/nodes/scan.h"
#include "planner/physical/parallel_safety.h"
#include "types/range/user_order.h"

namespace aerolith {
namespace {

bool has_one_value(const Expr& expr) {
    using enum ExprKind;
    switch (expr.kind) {
        case kSlot:
        case kColumn:
        case kElement:
        case kLetValue:
        case kSetFunction:
            return false;
        case kParameter:
            return expr.get<ParameterRef>().index < kFirstCorrelation;
        case kSubquery:
            return expr.get<std::shared_ptr<const PhysicalSubquery>>()->is_repeatable;
        default:
            return std::ranges::all_of(expr.children, [](const ExprPtr& child) {
                return !child || has_one_value(*child);
            });
    }
}

bool is_runtime_constant(const Expr& expr) {
    return has_one_value(expr) && !is_parallel_safe(expr) && !is_volatile(expr) &&
           !contains_user_order(expr.type.oid);
}

/// Passes the outermost runtime constants to `constant`, and the nodes outside them to `other`.
void visit_parts(std::span<const ExprPtr> exprs, const auto& constant, const auto& other) {
    for (const ExprPtr& expr : exprs) {
        if (!expr) continue;
        if (is_runtime_constant(*expr)) {
            constant(*expr);
        } else {
            other(*expr);
            visit_parts(expr->children, constant, other);
        }
    }
}

void add_runtime_constants(const PhysicalNode& node, std::vector<const Expr*>& found) {
    const auto add = [&](std::span<const ExprPtr> conditions) {
        visit_parts(
            conditions, [&](const Expr& expr) { found.push_back(&expr); }, [](const Expr&) {});
    };
    if (node.kind == PlanKind::kScan) {
        const auto& scan = static_cast<const PhysicalScan&>(node);
        add(scan.filter);
        return add({&scan.gate, 1});
    }
    if (node.kind == PlanKind::kFilter) add(static_cast<const PhysicalFilter&>(node).conditions);
    if (node.kind == PlanKind::kHashJoin) {
        const auto& join = static_cast<const PhysicalHashJoin&>(node);
        if (join.is_partitioned()) return;
        if (join.is_colocated) add_runtime_constants(join.child(1), found);
    }
    if (!node.children.empty()) add_runtime_constants(node.child(), found);
}

}  // namespace

bool all_but_runtime_constants(std::span<const ExprPtr> conditions,
                               const std::function<bool(const Expr&)>& test) {
    bool all = true;
    visit_parts(
        conditions, [](const Expr&) {}, [&](const Expr& node) { all = all && test(node); });
    return all;
}

std::vector<const Expr*> find_runtime_constants(const PhysicalNode& fragment) {
    std::vector<const Expr*> found;
    add_runtime_constants(fragment, found);
    return found;
}

}  // namespace aerolith

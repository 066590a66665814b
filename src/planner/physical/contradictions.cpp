#include "planner/physical/contradictions.h"

#include "planner/cost/estimated_value.h"
#include "planner/logical/equalities.h"
#include "planner/physical/key_bounds.h"
#include "planner/rules/condition_order.h"

namespace aerolith {
namespace {

struct ColumnEquality {
    const Expr* column;
    const Expr* value;
};

/// Returns nullopt unless the condition is `column = value` for a column of the scan.
std::optional<ColumnEquality> column_equality(const LogicalScan& scan, const Expr& condition) {
    if (!is_transitive_equality(condition)) return std::nullopt;
    for (std::size_t side = 0; side < 2; ++side) {
        const Expr &column = *condition.children[side], &value = *condition.children[1 - side];
        if (strip_relabels(column).kind == ExprKind::kColumn &&
            !usable_bound(scan.columns, column) && usable_bound(scan.columns, value) &&
            is_harmless(value))
            return ColumnEquality{&column, &value};
    }
    return std::nullopt;
}

}  // namespace

std::vector<ExprPtr> required_equalities(const LogicalScan& scan, const ConditionList& conditions) {
    std::vector<ExprPtr> required;
    if (conditions.size() < 2) return required;
    std::vector<ColumnEquality> firsts;
    for (const Expr* condition : conditions) {
        const std::optional<ColumnEquality> found = column_equality(scan, *condition);
        if (!found) continue;
        const auto first = std::ranges::find_if(firsts, [&](const ColumnEquality& known) {
            return same_expr(*known.column, *found->column);
        });
        if (first == firsts.end())
            firsts.push_back(*found);
        else if (ExprPtr test = make_equality_test(*first->value, *found->value))
            required.push_back(std::move(test));
    }
    return required;
}

bool is_contradictory(const LogicalScan& scan, const ConditionList& conditions, EvalContext& eval) {
    return std::ranges::any_of(required_equalities(scan, conditions), [&](const ExprPtr& equality) {
        if (!std::ranges::all_of(equality->children, &Expr::is_constant)) return false;
        const std::optional<Value> holds = estimated_value(*equality, eval);
        return holds && !holds->as<bool>();
    });
}

}  // namespace aerolith

#include "planner/physical/goal_translation.h"

#include "planner/logical/comparisons.h"
#include "planner/rules/condition_order.h"

namespace aerolith {

ColumnSources::ColumnSources(const LogicalOp& op, PathSearch& search) : search_(search) {
    for (ColumnId id : output_columns(op)) values_[id] = nullptr;
}

void ColumnSources::add_plain_columns(const std::vector<ExprPtr>& keys) {
    for (const ExprPtr& key : keys)
        if (key->kind == ExprKind::kColumn && equality_implies_identity(key->type))
            add(key->column(), *key);
}

const Expr* ColumnSources::substitute(const Expr& expr, bool (*is_allowed)(const Expr&)) const {
    bool is_possible = true;
    ExprPtr copy = expr.clone();
    rewrite(copy, [&](ExprPtr& node) {
        if (node->kind != ExprKind::kColumn) return;
        const auto output = values_.find(node->column());
        if (output == values_.end()) return;
        if (output->second && is_allowed(*output->second))
            node = output->second->clone();
        else
            is_possible = false;
    });
    return is_possible ? search_.keep(std::move(copy)) : nullptr;
}

bool ColumnSources::has_only_fixed_subqueries(const Expr& expr) const {
    const auto is_output = [&](ColumnId id) { return values_.contains(id); };
    return !any_node(expr, [&](const Expr& node) {
        return node.kind == ExprKind::kSubquery &&
               (!is_repeatable(node) || std::ranges::any_of(columns_read_by(node), is_output));
    });
}

SortOrder ColumnSources::translate(const SortOrder& order) const {
    SortOrder below;
    for (const OrderKey& key : order) {
        // A vector search often takes its origin from a subquery, which is then worth running twice.
        const bool is_exact = key.precision == OrderKey::Precision::kExact;
        if (!has_only_fixed_subqueries(*key.expr)) break;
        const Expr* expr = substitute(*key.expr, is_repeatable);
        if (!expr || is_volatile(*expr) || (is_exact && contains_kind(*expr, ExprKind::kSubquery)))
            break;
        below.push_back({expr, key.descending, key.nulls_first, key.precision});
    }
    return below;
}

ConditionList ColumnSources::translate(const ConditionList& conditions, ConditionList& kept) const {
    ConditionList below;
    for (const Expr* condition : conditions) {
        // The value must be harmless, because it is then also computed for rows that the input may later hide.
        const Expr* translated = contains_kind(*condition, ExprKind::kSubquery)
                                     ? nullptr
                                     : substitute(*condition, is_harmless);
        translated ? below.push_back(translated) : kept.push_back(condition);
    }
    return below;
}

bool is_leakproof(const Expr& condition, const std::set<ColumnId>& columns) {
    if (!reads_any_of(condition, columns) || is_harmless(condition)) return true;
    // The operands of a call are evaluated for every row. With CASE or AND, whether one operand is evaluated would
    // reveal the result of another.
    const bool evaluates_all =
        condition.kind == ExprKind::kFunction || condition.kind == ExprKind::kAnyAll;
    return evaluates_all && is_harmless_node(condition) &&
           std::ranges::all_of(condition.children, [&](const ExprPtr& operand) {
               return !reads_any_of(*operand, columns) || is_harmless(*operand);
           });
}

}  // namespace aerolith

#include "planner/rules/condition_order.h"
#include "planner/rules/rule.h"

/// Factors the conjuncts common to all arms of an OR out into separate conditions, which can then serve joins and
/// indexes: (a AND b) OR (a AND c) becomes a AND (b OR c). This also holds with NULLs. Volatile conjuncts are not
/// factored out, because each arm evaluates them separately:
///   SELECT * FROM t WHERE (random() < 0.5 AND a = 1) OR (random() < 0.5 AND a > 0)
/// Nor are conjuncts that may fail, because they would be evaluated before their guards:
///   SELECT * FROM t WHERE (a > 0 AND 1 / a = 1) OR (a < 0 AND 1 / a = 1)
namespace aerolith {
namespace {

using Conjuncts = std::vector<ExprPtr>;

/// Removes the common conjuncts from the arms and returns them.
Conjuncts take_common(std::vector<Conjuncts>& arms) {
    Conjuncts common;
    for (const ExprPtr& candidate : arms.front()) {
        auto is_it = [&](const ExprPtr& other) { return same_expr(*candidate, *other); };
        auto has_it = [&](const Conjuncts& arm) { return std::ranges::any_of(arm, is_it); };
        if (!is_volatile(*candidate) && !may_fail(*candidate) &&
            std::all_of(arms.begin() + 1, arms.end(), has_it))
            common.push_back(candidate->clone());
    }
    for (Conjuncts& arm : arms) {
        for (const ExprPtr& taken : common)
            std::erase_if(arm, [&](const ExprPtr& other) { return same_expr(*taken, *other); });
    }
    return common;
}

void factor(Conjuncts& conditions) {
    for (ExprPtr& condition : std::exchange(conditions, {})) {
        std::vector<Conjuncts> arms;
        if (condition->kind == ExprKind::kOr) arms = split_disjunction(*condition);
        Conjuncts common = arms.empty() ? Conjuncts() : take_common(arms);
        if (common.empty()) {
            conditions.push_back(std::move(condition));
            continue;
        }
        std::ranges::move(common, std::back_inserter(conditions));
        if (std::ranges::any_of(arms, &Conjuncts::empty)) continue;
        conditions.push_back(disjunction(std::move(arms)));
    }
}

}  // namespace

void factor_disjunctions(LogicalPtr& root, RuleContext& context) {
    for (LogicalPtr& child : root->children) factor_disjunctions(child, context);
    if (root->kind == LogicalKind::kFilter) factor(root->as<LogicalFilter>().conditions);
    if (root->kind == LogicalKind::kJoin) factor(root->as<LogicalJoin>().conditions);
}

}  // namespace aerolith

#include "planner/logical/make.h"
#include "planner/rules/condition_order.h"
#include "planner/rules/rule.h"

/// Filters out of a WITH query with several references the rows that none of them needs. If all references have
/// conditions on one column, the definition gets the OR of those conditions. The rule does not apply if one reference
/// may need any row:
///   WITH y AS (SELECT ...) SELECT * FROM y a FULL JOIN y b ON a.k = b.k AND a.year = 1 WHERE b.year = 2
/// Nor does it apply if the query is declared MATERIALIZED, modifies data or calls a volatile function.
namespace aerolith {
namespace {

class CteReaders {
  public:
    explicit CteReaders(const LogicalCte& cte) : cte_(cte), arms_(cte.columns.size()) {
        visit(cte.child(1), {});
    }

    /// Returns the conditions to add, over the definition's columns.
    std::vector<ExprPtr> conditions() {
        std::vector<ExprPtr> all;
        for (std::vector<std::vector<ExprPtr>>& arms : arms_)
            if (!is_in_subquery_ && !arms.empty() &&
                std::ranges::none_of(arms, &std::vector<ExprPtr>::empty))
                split_conjunction(disjunction(std::move(arms)), all);
        return all;
    }

  private:
    /// `above` holds the conditions that the rows of `op` must satisfy to affect the result.
    void visit(const LogicalOp& op, std::vector<const Expr*> above) {
        if (op.kind == LogicalKind::kCteScan) return add(op.as<LogicalCteScan>(), above);
        for_each_subquery(
            op, [&](const LogicalOp& plan) { is_in_subquery_ |= reads_cte(plan, {cte_.cte}); });
        const auto* join = op.try_as<LogicalJoin>();
        if (op.kind == LogicalKind::kFilter || (join && join->join == JoinKind::kInner))
            for_each_expr(op, [&](const Expr& condition) { above.push_back(&condition); });
        else if (!join || keeps_unmatched_right(join->join))
            above.clear();
        for (const LogicalPtr& child : op.children) {
            visit(*child, above);
            if (join && join->join != JoinKind::kInner) above.clear();
        }
    }

    void add(const LogicalCteScan& scan, const std::vector<const Expr*>& conditions) {
        for (std::size_t i = 0; scan.cte == cte_.cte && i < arms_.size(); ++i) {
            std::vector<ExprPtr>& arm = arms_[i].emplace_back();
            for (const Expr* condition : conditions) {
                if (!reads_only(*condition, {scan.columns[i].id}) || !is_harmless(*condition))
                    continue;
                rewrite(arm.emplace_back(condition->clone()), [&](ExprPtr& node) {
                    if (node->kind == ExprKind::kColumn)
                        node = make_column(cte_.columns[i], node->type);
                });
            }
        }
    }

    const LogicalCte& cte_;
    std::vector<std::vector<std::vector<ExprPtr>>> arms_;  // by column, by reader
    bool is_in_subquery_ = false;
};

}  // namespace

void filter_ctes(LogicalPtr& root, RuleContext& context) {
    for (LogicalPtr& child : root->children) filter_ctes(child, context);
    if (root->kind != LogicalKind::kCte) return;
    auto& cte = root->as<LogicalCte>();
    if (cte.materialized || !is_repeatable(cte.child(0))) return;
    std::vector<ExprPtr> conditions = CteReaders(cte).conditions();
    if (conditions.empty()) return;
    cte.children[0] = filter_above(std::move(cte.children[0]), std::move(conditions));
}

}  // namespace aerolith

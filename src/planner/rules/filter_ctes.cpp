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
        if (op.kind == LogicalKind::kCteScan)
            return add(static_cast<const LogicalCteScan&>(op), above);
        for_each_expr(op, [&](const Expr& expr) {
            walk(expr, [&](const Expr& node) {
                if (node.kind == ExprKind::kSubquery)
                    is_in_subquery_ |= reads_cte(*node.get<SubqueryCall>().plan, {cte_.cte});
            });
        });
        const auto* join =
            op.kind == LogicalKind::kJoin ? &static_cast<const LogicalJoin&>(op) : nullptr;
        if (op.kind == LogicalKind::kFilter || (join && join->join == JoinKind::kInner))
            for_each_expr(op, [&](const Expr& condition) { above.push_back(&condition); });
        else if (!join || join->join == JoinKind::kRight || join->join == JoinKind::kFull)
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
                std::set<ColumnId> read;
                collect_columns(*condition, read);
                if (read != std::set{scan.columns[i].id} || !is_harmless(*condition)) continue;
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
    auto& cte = static_cast<LogicalCte&>(*root);
    if (cte.materialized || !is_repeatable(cte.child(0))) return;
    auto filter = std::make_unique<LogicalFilter>();
    filter->conditions = CteReaders(cte).conditions();
    if (filter->conditions.empty()) return;
    filter->children.push_back(std::move(cte.children[0]));
    cte.children[0] = std::move(filter);
}

}  // namespace aerolith

#include "planner/cost/estimate.h"
#include "planner/logical/make.h"
#include "planner/rules/rule.h"

/// Rewrites DISTINCT aggregates over one column of a large input as plain aggregates above a GROUP BY on that column,
/// which can run in parallel. The rule does not apply next to other aggregates, which would lose the duplicates:
///   SELECT count(DISTINCT a), count(*) FROM t
/// Nor does it apply to aggregates that depend on input order, because DISTINCT sorts their input:
///   SELECT array_agg(DISTINCT a) FROM t
namespace aerolith {
namespace {

/// Smaller inputs are not parallelized anyway.
constexpr double kMinDistinctRows = 20000;

/// Returns the column that all aggregates apply DISTINCT to, or null if the rule does not apply to all of them.
const Expr* distinct_column(const LogicalAggregate& aggregate) {
    const Expr* column = nullptr;
    for (const AggregateItem& item : aggregate.aggregates) {
        const auto& call = item.call->get<AggregateCall>();
        if (!call.distinct || call.filter || !call.order.empty() ||
            depends_on_input_order(*call.function->spec, item.call->type.oid) ||
            item.call->children.size() != 1 || item.call->children[0]->kind != ExprKind::kColumn ||
            (column && !same_expr(*column, *item.call->children[0])))
            return nullptr;
        column = item.call->children[0].get();
    }
    return column;
}

}  // namespace

void group_distinct(LogicalPtr& root, RuleContext& context) {
    for (LogicalPtr& child : root->children) group_distinct(child, context);
    if (root->kind != LogicalKind::kAggregate) return;
    auto& outer = root->as<LogicalAggregate>();
    const Expr* column = distinct_column(outer);
    if (!column || !outer.grouping_sets.empty() ||
        std::ranges::count(output_columns(outer.child()), column->column()) == 0 ||
        std::ranges::count(output_columns(outer), column->column()) > 0)
        return;
    if (context.estimator_for(outer).rows(outer.child()) < kMinDistinctRows) return;
    auto inner = make_above<LogicalAggregate>(std::move(outer.children[0]));
    for (ProjectItem& group : outer.groups) {
        ExprPtr value = make_column(group.column.id, group.expr->type);
        inner->groups.push_back({group.column, std::exchange(group.expr, std::move(value))});
    }
    inner->groups.push_back({{column->column(), "", column->type}, column->clone()});
    for (AggregateItem& item : outer.aggregates) item.call->get<AggregateCall>().distinct = false;
    outer.children[0] = std::move(inner);
}

}  // namespace aerolith

#include "planner/physical/builder.h"
#include "planner/rules/condition_order.h"
#include "planner/rules/grouped_subquery.h"
#include "planner/rules/rule.h"

/// Correlated subqueries that aggregate, and EXISTS that is not all of a condition, become joins (grouped_subquery.h), where that costs less than
/// running them for each row. Not where only the first rows may be asked for:
///   SELECT (SELECT count(*) FROM u WHERE u.k = t.k) FROM t LIMIT 20
/// nor above a sort, whose order a join does not keep. A condition with one leaves the joins that it
/// is among, unless it may be what guards another:
///   SELECT * FROM (SELECT * FROM t WHERE (SELECT min(n) FROM u WHERE u.k = t.k) > 0) s WHERE 1 / k > 0
namespace aerolith {
namespace {

/// An estimate: costs are those of full chunks, and a subquery runs on single rows.
constexpr double kSubqueryRunFactor = 3, kJoinedRowCost = 0.3;
constexpr double kLeastOuterRows = 4;

bool is_join_tree(const LogicalOp& op) {
    if (op.kind == LogicalKind::kFilter) return is_join_tree(op.child());
    return op.kind == LogicalKind::kScan || op.kind == LogicalKind::kJoin ||
           op.kind == LogicalKind::kAggregate || op.kind == LogicalKind::kCteScan;
}

bool has_joinable_subquery(const Expr& expr) {
    bool has = false;
    walk(expr, [&](const Expr& node) {
        has = has || (node.kind == ExprKind::kSubquery &&
                      (node.get<SubqueryCall>().kind == SubqueryKind::kScalar ||
                       node.get<SubqueryCall>().kind == SubqueryKind::kExists));
    });
    return has;
}

/// The conditions of filters and joins that lie on each other, in the order they are asked.
struct JoinConditions {
    std::vector<ExprPtr*> with_subqueries;  ///< and free to be asked above them all
    bool others_may_fail = false;
    std::vector<LogicalPtr*> inputs;

    void collect(LogicalPtr& op) {
        const auto* join =
            op->kind == LogicalKind::kJoin ? static_cast<LogicalJoin*>(op.get()) : nullptr;
        if (join ? join->lateral || join->join == JoinKind::kRight || join->join == JoinKind::kFull
                 : op->kind != LogicalKind::kFilter)
            return inputs.push_back(&op);
        const bool is_inner = !join || join->join == JoinKind::kInner;
        collect(op->children[0]);
        if (join) is_inner ? collect(op->children[1]) : inputs.push_back(&op->children[1]);
        for_each_expr(*op, [&](ExprPtr& condition) {
            if (is_inner && has_joinable_subquery(*condition) &&
                volatility_of(*condition) != Volatility::kVolatile)
                with_subqueries.push_back(&condition);
            else
                others_may_fail = others_may_fail || may_fail(*condition);
        });
    }
};

/// Of the conditions that were taken away, and the filters that had no others.
void remove_taken(LogicalPtr& op) {
    if (op->kind != LogicalKind::kFilter && op->kind != LogicalKind::kJoin) return;
    for (LogicalPtr& child : op->children) remove_taken(child);
    auto& conditions = op->kind == LogicalKind::kJoin ? static_cast<LogicalJoin&>(*op).conditions
                                                      : static_cast<LogicalFilter&>(*op).conditions;
    std::erase(conditions, nullptr);
    if (op->kind == LogicalKind::kFilter && conditions.empty())
        op = LogicalPtr(std::move(op->children[0]));
}

class AggregateUnnester {
  public:
    explicit AggregateUnnester(RuleContext& context) : context_(context) {}

    /// `wants_all`: whether all of its rows will be read.
    void unnest(LogicalPtr& op, bool wants_all) {
        if (op->kind == LogicalKind::kLockRows ||
            (is_modify(op->kind) && op->kind != LogicalKind::kInsert))
            return;  // their conditions are asked again of a newer row
        if (op->kind == LogicalKind::kFilter || op->kind == LogicalKind::kJoin) {
            JoinConditions tree;
            tree.collect(op);
            if (tree.inputs[0] != &op) return unnest_conditions(op, tree, wants_all);
        }
        if (op->kind == LogicalKind::kCte)
            context_.outer.learn_definition(static_cast<LogicalCte&>(*op));
        const bool reads_all =
            op->kind == LogicalKind::kSort || op->kind == LogicalKind::kAggregate;
        for (LogicalPtr& child : op->children)
            unnest(child, reads_all || (wants_all && op->kind != LogicalKind::kLimit));
        if (op->kind == LogicalKind::kProject && wants_all && is_join_tree(op->child()))
            for (ProjectItem& item : static_cast<LogicalProject&>(*op).items)
                join_subqueries(item.expr, op->children[0]);
    }

  private:
    using Join = GroupedSubquery;

    void unnest_conditions(LogicalPtr& op, const JoinConditions& tree, bool wants_all) {
        for (LogicalPtr* input : tree.inputs) unnest(*input, wants_all);
        if (!wants_all || tree.with_subqueries.empty() || tree.others_may_fail ||
            !is_join_tree(*op))
            return;
        const double rows = rows_of(*op) * 2;  // a condition with a subquery is taken to halve them
        std::vector<Join> joins;
        for (ExprPtr* condition : tree.with_subqueries)
            take_subqueries(*condition, *op, rows, joins);
        if (joins.empty()) return;
        auto filter = std::make_unique<LogicalFilter>();
        for (ExprPtr* condition : tree.with_subqueries)
            filter->conditions.push_back(std::move(*condition));
        remove_taken(op);
        add_joins(op, std::move(joins));
        filter->children.push_back(std::move(op));
        op = std::move(filter);
    }

    void join_subqueries(ExprPtr& expr, LogicalPtr& input) {
        if (!has_joinable_subquery(*expr)) return;
        std::vector<Join> joins;
        take_subqueries(expr, *input, rows_of(*input), joins);
        add_joins(input, std::move(joins));
    }

    /// Puts values over the columns of further joins in their place.
    void take_subqueries(ExprPtr& expr, const LogicalOp& input, double rows,
                         std::vector<Join>& joins) {
        rewrite(expr, [&](ExprPtr& node) {
            if (node->kind != ExprKind::kSubquery) return;
            const auto& call = node->get<SubqueryCall>();
            std::optional<Join> grouped = Join::of(call, input);
            if (!grouped || !is_cheaper(*grouped, call, rows)) return;
            // Copies of a subquery have the same ids, which only one join can have.
            if (!joined_.insert(output_columns(*grouped->groups).back()).second) return;
            node = std::move(grouped->value);
            fold_expression(node, context_.eval);
            joins.push_back(*std::move(grouped));
        });
    }

    /// Applies the rules to its groups. Those of few outer rows are few, by a runtime filter.
    bool is_cheaper(Join& grouped, const SubqueryCall& call, double rows) {
        if (rows < kLeastOuterRows) return false;
        LogicalPtr correlated = call.plan->clone();
        apply_rules(correlated, context_);
        apply_rules(grouped.groups, context_);
        return cost_of(grouped.groups->child()) + rows * kJoinedRowCost <
               rows * cost_of(*correlated) * kSubqueryRunFactor;
    }

    static void add_joins(LogicalPtr& input, std::vector<Join> joins) {
        for (Join& grouped : joins) {
            auto join = std::make_unique<LogicalJoin>();
            join->join = JoinKind::kLeft;
            join->conditions = std::move(grouped.conditions);
            join->children.push_back(std::move(input));
            join->children.push_back(std::move(grouped.groups));
            input = std::move(join);
        }
    }

    double rows_of(const LogicalOp& op) const { return context_.estimator_for(op).rows(op); }

    double cost_of(const LogicalOp& op) const {
        const Estimator estimator = context_.estimator_for(op);
        return PhysicalBuilder(estimator, plan_methods(context_.eval)).build_plan(op).root->cost;
    }

    RuleContext& context_;
    std::set<ColumnId> joined_;
};

}  // namespace

void unnest_aggregates(LogicalPtr& root, RuleContext& context) {
    AggregateUnnester(context).unnest(root, true);
}

}  // namespace aerolith

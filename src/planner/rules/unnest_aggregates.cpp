#include "functions/text/masking.h"
#include "planner/logical/filtered_scan.h"
#include "planner/logical/graph_search.h"
#include "planner/logical/make.h"
#include "planner/physical/path_search.h"
#include "planner/rules/condition_order.h"
#include "planner/rules/grouped_subquery.h"
#include "planner/rules/keyed_subquery.h"
#include "planner/rules/rule.h"

/// Turns correlated subqueries and lateral joins into plain joins where that is cheaper than one run per row, either by
/// grouping (grouped_subquery.h) or over their domain (domain.h). The rule does not apply where only the first rows may
/// be read:
///   SELECT (SELECT count(*) FROM u WHERE u.k = t.k) FROM t LIMIT 20
/// Nor does it apply above a sort, whose order a join does not preserve. A condition with such a subquery is pulled
/// above its join tree, unless it may guard another condition:
///   SELECT * FROM (SELECT * FROM t WHERE (SELECT min(n) FROM u WHERE u.k = t.k) > 0) s WHERE 1 / k > 0
namespace aerolith {
namespace {

/// Estimated factors: costs assume full chunks, but a subquery runs for single rows.
constexpr double kSubqueryRunFactor = 3, kJoinedRowCost = 0.3;
constexpr double kMinOuterRows = 4;
/// The minimum total cost of all runs. Below it, planning the alternative would take longer than it could save.
constexpr double kMinKeyedCost = 2000;

bool is_join_tree(const LogicalOp& op) {
    if (op.kind == LogicalKind::kFilter) return is_join_tree(op.child());
    if (op.kind == LogicalKind::kCte) return is_join_tree(op.child(1));
    return op.kind == LogicalKind::kScan || op.kind == LogicalKind::kJoin ||
           op.kind == LogicalKind::kAggregate || op.kind == LogicalKind::kCteScan;
}

bool has_joinable_subquery(const Expr& expr) {
    return any_node(expr, [](const Expr& node) {
        return node.kind == ExprKind::kSubquery &&
               node.get<SubqueryCall>().kind != SubqueryKind::kArray;
    });
}

bool has_correlation(const LogicalOp& op) {
    bool has = op.kind == LogicalKind::kJoin && op.as<LogicalJoin>().lateral;
    for_each_expr(op, [&](const Expr& expr) { has = has || has_joinable_subquery(expr); });
    return has || std::ranges::any_of(
                      op.children, [](const LogicalPtr& child) { return has_correlation(*child); });
}

/// Returns whether every evaluation of `expr` also evaluates `part`.
bool always_evaluates(const Expr& expr, const Expr& part) {
    return &expr == &part || (expr.kind == ExprKind::kFunction &&
                              std::ranges::any_of(expr.children, [&](const ExprPtr& argument) {
                                  return always_evaluates(*argument, part);
                              }));
}

void collect_read(const LogicalOp& op, std::set<ColumnId>& read) {
    const auto add = [&](const std::vector<ColumnId>& ids) { read.insert(ids.begin(), ids.end()); };
    for_each_expr(op, [&](const Expr& expr) { collect_columns(expr, read); });
    if (op.kind == LogicalKind::kCte) add(op.as<LogicalCte>().columns);
    if (op.kind == LogicalKind::kSetOperation)
        std::ranges::for_each(op.as<LogicalSetOperation>().inputs, add);
    if (op.kind == LogicalKind::kRecursive)
        std::ranges::for_each(op.as<LogicalRecursive>().inputs, add);
    if (op.kind == LogicalKind::kGraphSearch)
        std::ranges::for_each(op.as<LogicalGraphSearch>().inputs, add);
    for (const LogicalPtr& child : op.children) collect_read(*child, read);
}

/// The conditions of a tree of adjacent filters and joins, in evaluation order.
struct JoinConditions {
    std::vector<ExprPtr*> with_subqueries;  ///< those that can move above the whole tree
    bool others_may_fail = false, others_may_raise = false;
    std::vector<LogicalPtr*> inputs;
    std::set<ColumnId>
        hidden;  ///< the columns of the barriers that have conditions in `with_subqueries`
    bool needs_barrier = false;  ///< a later condition must not run before those

    void collect(LogicalPtr& op) {
        const auto* join =
            op->kind == LogicalKind::kJoin ? static_cast<LogicalJoin*>(op.get()) : nullptr;
        if (join ? join->lateral || keeps_unmatched_right(join->join)
                 : op->kind != LogicalKind::kFilter)
            return inputs.push_back(&op);
        const bool is_inner = !join || join->join == JoinKind::kInner;
        collect(op->children[0]);
        if (join) is_inner ? collect(op->children[1]) : inputs.push_back(&op->children[1]);
        const std::size_t movable = with_subqueries.size();
        for_each_expr(*op, [&](ExprPtr& condition) {
            needs_barrier |= !hidden.empty() && !is_plain_comparison(*condition, hidden);
            if (is_inner && has_joinable_subquery(*condition) && !is_volatile(*condition))
                return with_subqueries.push_back(&condition);
            others_may_fail |= may_fail(*condition);
            others_may_raise |= may_raise(*condition);
        });
        if (is_barrier_filter(*op) && with_subqueries.size() > movable)
            hidden.merge(output_column_set(*op));
    }
};

/// Removes the conditions that were moved out, and the filters that are left empty.
void remove_taken(LogicalPtr& op) {
    if (op->kind != LogicalKind::kFilter && op->kind != LogicalKind::kJoin) return;
    for (LogicalPtr& child : op->children) remove_taken(child);
    auto& conditions = op->kind == LogicalKind::kJoin ? op->as<LogicalJoin>().conditions
                                                      : op->as<LogicalFilter>().conditions;
    std::erase(conditions, nullptr);
    if (op->kind == LogicalKind::kFilter && conditions.empty())
        op = LogicalPtr(std::move(op->children[0]));
}

class AggregateUnnester {
  public:
    AggregateUnnester(const LogicalPtr& root, RuleContext& context)
        : root_(root), context_(context) {}

    /// `wants_all` means that all rows of `op` will be read.
    void unnest(LogicalPtr& op, bool wants_all) {
        if (op->kind == LogicalKind::kLockRows ||
            (is_modify(op->kind) && op->kind != LogicalKind::kInsert))
            return;  // their conditions are rechecked on a newer row version
        if (op->kind == LogicalKind::kFilter || op->kind == LogicalKind::kJoin) {
            JoinConditions tree;
            tree.collect(op);
            if (tree.inputs[0] != &op) return unnest_conditions(op, tree, wants_all);
        }
        if (op->kind == LogicalKind::kCte) context_.outer.register_cte(op->as<LogicalCte>());
        const bool reads_all =
            (op->kind == LogicalKind::kSort || op->kind == LogicalKind::kAggregate) &&
            (wants_all || !has_correlation(*op) || !can_stream(*op));
        for (LogicalPtr& child : op->children)
            unnest(child, reads_all || (wants_all && op->kind != LogicalKind::kLimit));
        if (op->kind == LogicalKind::kJoin && wants_all) unnest_lateral(op);
        if (op->kind == LogicalKind::kProject && wants_all && is_join_tree(op->child()))
            for (ProjectItem& item : op->as<LogicalProject>().items)
                join_subqueries(item, op->children[0]);
    }

  private:
    struct KeyedJoin {
        Domain domain;
        Domain::Keyed rows;
    };
    using Join = std::variant<GroupedSubquery, KeyedJoin>;

    void unnest_conditions(LogicalPtr& op, const JoinConditions& tree, bool wants_all) {
        for (LogicalPtr* input : tree.inputs) unnest(*input, wants_all);
        if (!wants_all || tree.with_subqueries.empty() || tree.others_may_fail ||
            tree.needs_barrier || (tree.others_may_raise && context_.hides_rows) ||
            !is_join_tree(*op))
            return;
        const double rows = rows_of(*op) * 2;  // undo the assumed selectivity of 0.5
        std::vector<Join> joins;
        for (ExprPtr* condition : tree.with_subqueries)
            take_subqueries(*condition, false, *op, rows, joins);
        if (joins.empty()) return;
        auto filter = std::make_unique<LogicalFilter>();
        filter->is_barrier = !tree.hidden.empty();
        for (ExprPtr* condition : tree.with_subqueries)
            filter->conditions.push_back(std::move(*condition));
        remove_taken(op);
        add_joins(op, std::move(joins));
        filter->children.push_back(std::move(op));
        op = std::move(filter);
    }

    void join_subqueries(ProjectItem& item, LogicalPtr& input) {
        if (!has_joinable_subquery(*item.expr) || !read_columns().contains(item.column.id)) return;
        std::vector<Join> joins;
        take_subqueries(item.expr, true, *input, rows_of(*input), joins);
        add_joins(input, std::move(joins));
    }

    /// Replaces the subqueries in `expr` by expressions over new joins, which are appended to `joins`.
    void take_subqueries(ExprPtr& expr, bool is_always_evaluated, const LogicalOp& input,
                         double rows, std::vector<Join>& joins) {
        if (rows < kMinOuterRows) return;
        // A join would evaluate the subquery of a row policy outside the call that conceals its errors.
        const bool is_concealed = any_node(*expr, [](const Expr& node) {
            return is_call_of(node, kMaskedValueFunction) &&
                   contains_kind(node, ExprKind::kSubquery);
        });
        if (is_concealed) return;
        rewrite(expr, [&](ExprPtr& node) {
            if (node->kind != ExprKind::kSubquery || reads_no_columns(*node)) return;
            ExprPtr value = as_groups(node->get<SubqueryCall>(), input, rows, joins);
            if (!value)
                value = as_keyed(*node, is_always_evaluated && always_evaluates(*expr, *node),
                                 input, rows, joins);
            if (!value) return;
            node = std::move(value);
            fold_expression(node, context_.eval);
        });
    }

    ExprPtr as_groups(const SubqueryCall& call, const LogicalOp& input, double rows,
                      std::vector<Join>& joins) {
        std::optional<GroupedSubquery> grouped = GroupedSubquery::of(call, input);
        if (!grouped || !is_cheaper(*grouped, call, rows)) return nullptr;
        // Copies of a subquery share column IDs, so only one of them can become a join.
        if (!joined_.insert(output_columns(*grouped->groups).back()).second) return nullptr;
        return std::move(std::get<GroupedSubquery>(joins.emplace_back(*std::move(grouped))).value);
    }

    ExprPtr as_keyed(const Expr& subquery, bool is_always_evaluated, const LogicalOp& input,
                     double rows, std::vector<Join>& joins) {
        const auto& call = subquery.get<SubqueryCall>();
        std::set<ColumnId> read = columns_read_by(subquery);
        if (free_columns(*call.plan).empty()) return nullptr;
        // The replacement of an earlier subquery in this expression is not yet a column of the input.
        if (!joins.empty() && call.comparison &&
            !std::ranges::includes(output_column_set(input), read))
            return nullptr;
        std::optional<Domain> domain = domain_of(*call.plan, read, input);
        if (!domain) return nullptr;
        std::optional<KeyedSubquery> keyed =
            KeyedSubquery::of(subquery, is_always_evaluated, *domain, input, context_);
        if (!keyed ||
            !is_cheaper(*domain, keyed->rows, *call.plan, rows, call.kind == SubqueryKind::kExists))
            return nullptr;
        joins.emplace_back(KeyedJoin{*std::move(domain), std::move(keyed->rows)});
        return std::move(keyed->value);
    }

    void unnest_lateral(LogicalPtr& op) {
        auto& join = op->as<LogicalJoin>();
        if (!join.lateral || !is_join_tree(join.child(0))) return;
        const double rows = rows_of(join.child(0));
        const LogicalOp &outer = join.child(0), &inner = join.child(1);
        if (rows < kMinOuterRows) return;
        std::optional<Domain> domain = domain_of(inner, free_columns(inner), outer);
        if (!domain || !domain->can_enter(inner, outer)) return;
        Domain::Keyed keyed = domain->push_into(inner.clone());
        if (!is_cheaper(*domain, keyed, inner, rows, false)) return;
        op = domain->join(std::move(join.children[0]), join.join, std::move(keyed),
                          std::move(join.conditions));
    }

    /// Returns the domain of the columns in `read` that `input` produces.
    std::optional<Domain> domain_of(const LogicalOp& plan, const std::set<ColumnId>& read,
                                    const LogicalOp& input) {
        if (!contains_operator(plan, {LogicalKind::kScan, LogicalKind::kCteScan}) ||
            !is_repeatable(plan) || !is_repeatable(input))
            return std::nullopt;
        const std::set<ColumnId> kept = read_columns();
        std::vector<OutputColumn> values;
        std::set<ColumnId> unread;
        for (const OutputColumn& column : typed_output_columns(input)) {
            if (read.contains(column.id)) values.push_back(column);
            if (!kept.contains(column.id)) unread.insert(column.id);
        }
        if (values.empty()) return std::nullopt;
        return Domain(input, std::move(values), std::move(unread), context_);
    }

    std::set<ColumnId> read_columns() const {
        std::set<ColumnId> read = output_column_set(*root_);
        collect_read(*root_, read);
        return read;
    }

    /// Also applies the rules to `keyed`. `ends_early` means that a run stops at its first row.
    bool is_cheaper(const Domain& domain, Domain::Keyed& keyed, const LogicalOp& plan, double rows,
                    bool ends_early) {
        const bool may_loop = plan_methods(context_.eval).nested_loop;
        LogicalPtr correlated = plan.clone();
        apply_rules(correlated, context_);
        const double runs = rows * cost_of(*correlated) / (ends_early ? rows_of(*correlated) : 1);
        if (may_loop && runs < kMinKeyedCost) return false;
        apply_rules(keyed.plan, context_);
        return !may_loop || domain.cost(rows) + cost_of(*keyed.plan) < runs;
    }

    /// Also applies the rules to `grouped`. With few outer rows, a runtime filter keeps the number of groups small.
    bool is_cheaper(GroupedSubquery& grouped, const SubqueryCall& call, double rows) {
        LogicalPtr correlated = call.plan->clone();
        apply_rules(correlated, context_);
        apply_rules(grouped.groups, context_);
        return cost_of(grouped.groups->child()) + rows * kJoinedRowCost <
               rows * cost_of(*correlated) * kSubqueryRunFactor;
    }

    static void add_joins(LogicalPtr& input, std::vector<Join> joins) {
        for (Join& join : joins) {
            if (auto* keyed = std::get_if<KeyedJoin>(&join)) {
                input = keyed->domain.join(std::move(input), JoinKind::kLeft,
                                           std::move(keyed->rows), {});
            } else {
                auto& grouped = std::get<GroupedSubquery>(join);
                input = make_join(JoinKind::kLeft, std::move(input), std::move(grouped.groups),
                                  std::move(grouped.conditions));
            }
        }
    }

    /// Returns whether an index lets the operator return its first rows before it has read all.
    bool can_stream(const LogicalOp& op) const {
        constexpr double kFirstRows = 0.01;
        const Estimator estimator = context_.estimator_for(op);
        const PlanMethods methods = plan_methods(context_.eval);
        PathSearch search(estimator, methods);
        const PathSet& paths = search.paths(op, {.stops_early = true});
        return paths.cheapest(kFirstRows)->cost_at(kFirstRows) < paths.cheapest()->total_cost / 2;
    }

    double rows_of(const LogicalOp& op) const { return context_.estimator_for(op).rows(op); }

    double cost_of(const LogicalOp& op) const {
        const Estimator estimator = context_.estimator_for(op);
        const PlanMethods methods = plan_methods(context_.eval);
        return PathSearch(estimator, methods).cheapest(op).total_cost;
    }

    const LogicalPtr& root_;
    RuleContext& context_;
    std::set<ColumnId> joined_;
};

}  // namespace

void unnest_aggregates(LogicalPtr& root, RuleContext& context) {
    AggregateUnnester(root, context).unnest(root, true);
}

}  // namespace aerolith

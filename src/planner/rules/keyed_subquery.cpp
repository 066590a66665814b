#include "planner/rules/keyed_subquery.h"

#include "functions/registry.h"
#include "planner/logical/make.h"
#include "planner/rules/condition_order.h"
#include "planner/rules/total_plan.h"

namespace aerolith {
namespace {

constexpr Type kTruth{type_oid::kBool};

bool is_ungrouped(const LogicalOp& op) {
    if (op.kind != LogicalKind::kAggregate) return false;
    const auto& aggregate = op.as<LogicalAggregate>();
    return aggregate.groups.empty() && aggregate.grouping_sets.empty();
}

bool has_one_row_at_most(const LogicalOp& op) {
    if (op.kind == LogicalKind::kProject || op.kind == LogicalKind::kFilter)
        return has_one_row_at_most(op.child());
    if (op.kind != LogicalKind::kLimit) return is_ungrouped(op);
    const auto& limit = op.as<LogicalLimit>();
    return limit.limit && !limit.with_ties && limit.limit->value().as<std::int64_t>() <= 1;
}

/// Returns whether `op` is an ungrouped aggregation in which only the aggregate calls themselves may fail.
bool fails_only_at_top(const LogicalOp& op, const Domain& domain, const LogicalOp& outer) {
    return is_ungrouped(op) && domain.can_enter(op.child(), outer) &&
           std::ranges::all_of(op.as<LogicalAggregate>().aggregates, [](const AggregateItem& item) {
               return is_plain_aggregate(*item.call->get<AggregateCall>().function) &&
                      !contains_kind(*item.call, ExprKind::kSubquery);
           });
}

/// Raises the error of a scalar subquery with several rows when it is evaluated.
ExprPtr two_rows(Type type, RuleContext& context) {
    auto rows = std::make_shared<LogicalValues>();
    rows->columns = {context.new_column(type)};
    for (int i = 0; i < 2; ++i) rows->rows.push_back(expr_list(make_constant(Value::null(type))));
    return make_expr(ExprKind::kSubquery, type, {}, -1,
                     SubqueryCall{SubqueryKind::kScalar, rows, {rows->columns[0].id}});
}

/// The select-list expression is evaluated per outer row, because some rows may never need it.
std::optional<KeyedSubquery> keyed_scalar(const Expr& subquery, LogicalPtr plan,
                                          bool is_always_evaluated, Domain& domain,
                                          const LogicalOp& outer, RuleContext& context) {
    const ColumnId result = subquery.get<SubqueryCall>().columns[0];
    ExprPtr value = make_column(result, subquery.type);
    if (plan->kind == LogicalKind::kProject) {
        auto& items = plan->as<LogicalProject>().items;
        if (items.size() != 1 || contains_kind(*items[0].expr, ExprKind::kSubquery))
            return std::nullopt;
        value = std::move(items[0].expr);
        plan = LogicalPtr(std::move(plan->children[0]));
    }
    if (!domain.depends(*plan) ||
        !(domain.can_enter(*plan, outer) ||
          (is_always_evaluated && fails_only_at_top(*plan, domain, outer))))
        return std::nullopt;
    const bool has_a_row = is_ungrouped(*plan), has_no_more = has_one_row_at_most(*plan);
    Domain::Keyed rows = domain.push_into(std::move(plan));
    if (has_a_row) return KeyedSubquery{std::move(rows), std::move(value)};
    std::vector<ExprPtr> cases;
    if (!has_no_more) {
        const OutputColumn count = domain.add_window(rows, "count");
        auto first = make_above<LogicalDistinct>(std::move(rows.plan));
        first->keys.push_back(make_column(rows.key));
        first->first_of_sorted = true;
        rows.plan = std::move(first);
        cases.push_back(make_comparison(">", make_column(count), make_constant(Value::int8(1))));
        cases.push_back(two_rows(subquery.type, context));
    }
    cases.push_back(make_predicate(ExprKind::kIsNotNull, make_column(rows.key)));
    cases.push_back(std::move(value));
    cases.push_back(make_constant(Value::null(subquery.type)));
    return KeyedSubquery{std::move(rows),
                         make_expr(ExprKind::kCase, subquery.type, std::move(cases))};
}

OutputColumn add_bool_or(LogicalAggregate& groups, ExprPtr argument, RuleContext& context) {
    ExprPtr call = make_expr(ExprKind::kAggregate, kTruth, expr_list(std::move(argument)));
    call->payload = AggregateCall{Registry::instance().aggregates("bool_or").front()};
    groups.aggregates.push_back({context.new_column(kTruth), std::move(call)});
    return groups.aggregates.back().column;
}

/// Handles EXISTS, ANY and ALL. One decisive row determines the result; without one, a NULL comparison makes it NULL.
std::optional<KeyedSubquery> keyed_test(const SubqueryCall& call, LogicalPtr plan, Domain& domain,
                                        const LogicalOp& outer, RuleContext& context) {
    ExprPtr comparison = call.comparison ? call.comparison->clone() : nullptr;
    while (!comparison && plan->kind == LogicalKind::kProject)
        plan = LogicalPtr(std::move(plan->children[0]));
    if (!domain.depends(*plan) || !domain.can_enter(*plan, outer) ||
        (comparison && (may_fail(*comparison) || contains_kind(*comparison, ExprKind::kSubquery))))
        return std::nullopt;
    Domain::Keyed rows = domain.push_into(std::move(plan));
    if (comparison) domain.read_values(rows, comparison);
    auto groups = make_above<LogicalAggregate>(std::move(rows.plan));
    groups->groups.push_back(pass_through(rows.key));
    ExprPtr value = make_predicate(ExprKind::kIsNotNull, make_column(rows.key));
    if (comparison) {
        const bool is_all = call.kind == SubqueryKind::kAll;
        const OutputColumn unknown =
            add_bool_or(*groups, make_predicate(ExprKind::kIsNull, comparison->clone()), context);
        if (is_all) comparison = make_predicate(ExprKind::kNot, std::move(comparison));
        const OutputColumn decided = add_bool_or(*groups, std::move(comparison), context);
        value = make_expr(ExprKind::kCase, kTruth,
                          expr_list(make_column(decided), make_constant(Value::boolean(!is_all)),
                                    make_column(unknown), make_constant(Value::null(kTruth)),
                                    make_constant(Value::boolean(is_all))));
    }
    return KeyedSubquery{{std::move(groups), rows.key}, std::move(value)};
}

/// Copies of a subquery share column IDs, but each join needs its own.
void rename_columns(KeyedSubquery& keyed, RuleContext& context) {
    const std::vector<ColumnId> inner = output_columns(*keyed.rows.plan);
    auto project = make_above<LogicalProject>(std::move(keyed.rows.plan));
    project->items.push_back(pass_through(keyed.rows.key));
    rewrite(keyed.value, [&](ExprPtr& node) {
        if (node->kind != ExprKind::kColumn || std::ranges::count(inner, node->column()) == 0)
            return;
        const OutputColumn column = context.new_column(node->type);
        project->items.push_back({column, std::exchange(node, make_column(column))});
    });
    keyed.rows = {std::move(project), keyed.rows.key};
}

}  // namespace

std::optional<KeyedSubquery> KeyedSubquery::of(const Expr& subquery, bool is_always_evaluated,
                                               Domain& domain, const LogicalOp& outer,
                                               RuleContext& context) {
    const auto& call = subquery.get<SubqueryCall>();
    if (call.kind == SubqueryKind::kArray) return std::nullopt;
    LogicalPtr plan = call.plan->clone();
    apply_rules_before(simplify_outer_joins, plan, context);
    std::optional<KeyedSubquery> keyed =
        call.kind == SubqueryKind::kScalar
            ? keyed_scalar(subquery, std::move(plan), is_always_evaluated, domain, outer, context)
            : keyed_test(call, std::move(plan), domain, outer, context);
    if (keyed) rename_columns(*keyed, context);
    return keyed;
}

}  // namespace aerolith

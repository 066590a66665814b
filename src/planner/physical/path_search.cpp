#include "planner/physical/path_search.h"

#include "planner/physical/builder.h"
#include "planner/physical/operator_paths.h"

namespace aerolith {
namespace {

bool is_same_goal(const PathGoal& one, const PathGoal& other) {
    return one.stops_early == other.stops_early && one.limit == other.limit &&
           one.limit_follows_order == other.limit_follows_order &&
           one.conditions == other.conditions && one.order.size() == other.order.size() &&
           common_prefix(one.order, other.order) == one.order.size() &&
           (one.order.empty() || one.order[0].precision == other.order[0].precision);
}

/// Returns whether the operator only passes the order of its input on, without relying on it.
bool tolerates_relaxed_order(LogicalKind kind) {
    return kind == LogicalKind::kScan || kind == LogicalKind::kFilter ||
           kind == LogicalKind::kProject || kind == LogicalKind::kJoin || kind == LogicalKind::kCte;
}

double row_cost_of(LogicalKind kind) {
    switch (kind) {
        case LogicalKind::kInsert:
            return PhysicalInsert::kRowCost;
        case LogicalKind::kUpdate:
            return PhysicalUpdate::kRowCost;
        case LogicalKind::kDelete:
            return PhysicalDelete::kRowCost;
        case LogicalKind::kMerge:
            return PhysicalMerge::kRowCost;
        case LogicalKind::kSetFunction:
        case LogicalKind::kProjectSet:
            return PhysicalSetFunction::kRowCost;
        case LogicalKind::kCteScan:
            return PhysicalCteScan::kRowCost;
        default:
            return 0;
    }
}

/// For an operator with one implementation, which reads the cheapest paths of its children.
PathSet only_path(const LogicalOp& op, const PathGoal& goal, PathSearch& search) {
    PathProperties path{.rows = search.rows(op)};
    for (const LogicalPtr& child : op.children) {
        const PlanPath& input = search.cheapest(*child);
        path.startup_cost += input.total_cost;
        if (is_modify(op.kind)) path.rows = input.rows;
    }
    path.total_cost = path.startup_cost + path.rows * row_cost_of(op.kind);
    PathSet set(goal);
    search.offer(set, path,
                 [&op](PhysicalBuilder& builder, double) { return builder.build_operator(op); });
    return filtered_paths(std::move(set), goal.conditions, goal, search);
}

PathSet find_paths(const LogicalOp& op, const PathGoal& goal, PathSearch& search) {
    if (!goal.order.empty() && goal.order[0].precision == OrderKey::Precision::kRelaxed &&
        !tolerates_relaxed_order(op.kind)) {
        PathGoal exact = goal;
        exact.order[0].precision = OrderKey::Precision::kExact;
        return search.paths(op, exact);
    }
    const LogicalOp& source = below_filters(op);
    if (source.kind == LogicalKind::kScan || source.kind == LogicalKind::kVirtualScan) {
        const FilterConditions own = filter_conditions(op);
        return source.kind == LogicalKind::kScan
                   ? scan_paths(source.as<LogicalScan>(), own, goal, search)
                   : system_table_paths(source.as<LogicalVirtualScan>(), own.all, goal, search);
    }
    switch (op.kind) {
        case LogicalKind::kFilter:
            return filter_paths(op.as<LogicalFilter>(), goal, search);
        case LogicalKind::kProject:
            return project_paths(op.as<LogicalProject>(), goal, search);
        case LogicalKind::kLimit:
            return limit_paths(op.as<LogicalLimit>(), goal, search);
        case LogicalKind::kLockRows:
            return lock_paths(op.as<LogicalLockRows>(), goal, search);
        case LogicalKind::kCte:
            return cte_paths(op.as<LogicalCte>(), goal, search);
        case LogicalKind::kJoin:
            return join_paths(op.as<LogicalJoin>(), goal, search);
        case LogicalKind::kSort:
            return sort_paths(op.as<LogicalSort>(), goal, search);
        case LogicalKind::kWindow:
            return window_paths(op.as<LogicalWindow>(), goal, search);
        case LogicalKind::kAggregate:
            return aggregate_paths(op.as<LogicalAggregate>(), goal, search);
        case LogicalKind::kDistinct:
            return distinct_paths(op.as<LogicalDistinct>(), goal, search);
        case LogicalKind::kSetOperation:
            return set_operation_paths(op.as<LogicalSetOperation>(), goal, search);
        default:
            return only_path(op, goal, search);
    }
}

}  // namespace

bool PlanMethods::is_enabled(std::string_view setting) const {
    const Result<std::string> value = eval.setting(setting, true);
    return !value.ok() || *value != "off";
}

PlanMethods plan_methods(EvalContext& eval) {
    PlanMethods methods{.eval = eval};
    methods.seq_scan = methods.is_enabled("enable_seqscan");
    methods.index_scan = methods.is_enabled("enable_indexscan");
    methods.bitmap_scan = methods.is_enabled("enable_bitmapscan");
    methods.index_only_scan = methods.is_enabled("enable_indexonlyscan");
    methods.hash_join = methods.is_enabled("enable_hashjoin");
    methods.merge_join = methods.is_enabled("enable_mergejoin");
    methods.nested_loop = methods.is_enabled("enable_nestloop");
    return methods;
}

const PathSet& PathSearch::paths(const LogicalOp& op, const PathGoal& goal) {
    Memo& memo = memos_[&op];
    for (const auto& [known, set] : memo.goals)
        if (is_same_goal(known, goal)) return set;
    ++goal_count_;
    PathSet set = find_paths(op, goal, *this);
    return memo.goals.emplace_back(goal, std::move(set)).second;
}

double PathSearch::rows(const LogicalOp& op, const ConditionList& conditions) {
    std::optional<double>& all = memos_[&op].rows;
    if (!all) all = estimator.rows(op);
    return std::max(1.0, *all * estimator.selectivity(conditions));
}

bool PathSearch::is_over_budget() const {
    constexpr std::size_t kBaseGoals = 1000, kGoalsPerOperator = 8;
    return goal_count_ > kBaseGoals + kGoalsPerOperator * memos_.size();
}

}  // namespace aerolith

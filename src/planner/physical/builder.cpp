#include "planner/physical/builder.h"

#include "common/scoped_value.h"
#include "planner/nodes/graph_search.h"
#include "planner/physical/join_shape.h"
#include "planner/physical/parallel.h"
#include "planner/physical/plan.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Returns nullopt unless `equality` compares the outer row, which has `outer_width` slots, with the subquery's row.
std::optional<SubqueryKey> subquery_key(const Expr& equality, std::uint32_t outer_width) {
    if (!is_equality_call(equality)) return std::nullopt;
    SubqueryKey key{equality.children[0]->clone(), equality.children[1]->clone()};
    key.type = common_key_type(key.outer->type.oid, key.inner->type.oid);
    bool is_usable = key.type != kInvalidOid && !contains_kind(*key.inner, ExprKind::kParameter) &&
                     !is_volatile(*key.inner);
    walk(*key.outer, [&](const Expr& node) {
        is_usable &= node.kind != ExprKind::kSlot || node.column() < outer_width;
    });
    rewrite(key.inner, [&](ExprPtr& node) {
        if (node->kind != ExprKind::kSlot) return;
        is_usable &= node->column() >= outer_width;
        node->payload.emplace<ColumnId>(node->column() - outer_width);
    });
    return is_usable ? std::optional(std::move(key)) : std::nullopt;
}

/// Returns the keys by which `subquery` can be hashed. The result is empty unless the subquery is uncorrelated and its
/// comparison is `a = ANY` or `(a, b, ...) = ANY` over hashable types.
/// REQUIRES: the comparison has been resolved to slots.
std::vector<SubqueryKey> subquery_keys(const PhysicalSubquery& subquery) {
    if (subquery.kind != SubqueryKind::kAny || !subquery.constant) return {};
    std::vector<ExprPtr> equalities;
    split_conjunction(subquery.comparison->clone(), equalities);
    std::vector<SubqueryKey> keys;
    for (const ExprPtr& equality : equalities) {
        std::optional<SubqueryKey> key = subquery_key(*equality, subquery.outer_width);
        if (!key) return {};
        keys.push_back(*std::move(key));
    }
    return keys;
}

/// Returns the scan of WITH query `cte` if it runs only once per run of `node`, and null otherwise.
PhysicalCteScan* scan_run_once(PhysicalNode& node, std::uint32_t cte) {
    if (node.kind == PlanKind::kGather || node.kind == PlanKind::kExchange) return nullptr;
    if (node.kind == PlanKind::kCteScan && static_cast<PhysicalCteScan&>(node).cte == cte)
        return &static_cast<PhysicalCteScan&>(node);
    const bool repeats = node.kind == PlanKind::kNestedLoopJoin ||
                         node.kind == PlanKind::kRecursive || node.kind == PlanKind::kGraphSearch;
    for (std::size_t i = 0; i < (repeats ? 1 : node.children.size()); ++i)
        if (PhysicalCteScan* scan = scan_run_once(*node.children[i], cte)) return scan;
    return nullptr;
}

}  // namespace

PhysicalPlan PhysicalBuilder::build_plan(const LogicalOp& root, double fraction) {
    PhysicalPlan plan;
    root_ = &root;
    const PlanPath& path = *search_.paths(root, {.stops_early = fraction < 1}).cheapest(fraction);
    plan.root = path.build(*this, fraction);
    plan.cost = path.cost_at(fraction) + subquery_cost_;
    plan.has_risky_estimate = has_risky_estimate_;
    plan.correlation_count = next_correlation_;
    plan.read_only = read_only_;
    plan.subqueries = std::move(built_subqueries_);
    return plan;
}

PhysicalPtr PhysicalBuilder::build_operator(const LogicalOp& op) {
    switch (op.kind) {
        case LogicalKind::kEmpty:
            return std::make_unique<PhysicalEmpty>();
        case LogicalKind::kValues:
            return build_values(op.as<LogicalValues>());
        case LogicalKind::kSetFunction:
        case LogicalKind::kProjectSet:
            return set_functions(op.as<LogicalSetFunction>(),
                                 op.children.empty() ? nullptr : build(op.child()),
                                 search_.rows(op));
        case LogicalKind::kCteScan:
            return build_cte_scan(op.as<LogicalCteScan>());
        case LogicalKind::kRecursive:
            return build_recursive(op.as<LogicalRecursive>());
        case LogicalKind::kGraphSearch:
            return build_graph_search(op.as<LogicalGraphSearch>());
        case LogicalKind::kInsert:
            return build_insert(op.as<LogicalInsert>());
        case LogicalKind::kUpdate:
            return build_update(op.as<LogicalUpdate>());
        case LogicalKind::kDelete:
            return build_delete(op.as<LogicalDelete>());
        case LogicalKind::kMerge:
            return build_merge(op.as<LogicalMerge>());
        case LogicalKind::kCommands:
            return build_commands(op.as<LogicalCommands>());
        default:
            UNREACHABLE();  // see operator_paths.h
    }
}

ExprPtr PhysicalBuilder::resolve(const Expr& expr, const Slots& slots) {
    ExprPtr copy = expr.clone();
    rewrite(copy, [&](ExprPtr& node) {
        if (node->kind == ExprKind::kSubquery) {
            node = resolve_subquery(*node, slots);
        } else if (node->kind == ExprKind::kColumn) {
            std::uint32_t slot = slot_of(slots, node->column());
            if (slot != kNoSlot) {
                node->kind = ExprKind::kSlot;
                node->payload.emplace<ColumnId>(slot);
                return;
            }
            auto outer = outer_parameters_.find(node->column());
            if (outer == outer_parameters_.end())
                return;  // a subquery's own column: build_subquery() resolves it
            node->kind = ExprKind::kParameter;
            node->payload = ParameterRef{outer->second};
        }
    });
    return copy;
}

std::vector<Correlation> PhysicalBuilder::correlate(const std::set<ColumnId>& ids,
                                                    const Slots& outer,
                                                    const std::function<void()>& build_inner) {
    std::vector<Correlation> correlations;
    std::map<ColumnId, std::uint32_t> inner_parameters = outer_parameters_;
    for (ColumnId id : ids) {
        std::uint32_t slot = slot_of(outer, id);
        if (slot == kNoSlot) continue;  // from an outer level: already a parameter
        inner_parameters[id] = new_parameter();
        correlations.push_back({inner_parameters[id], make_slot(slot, {})});
    }
    std::swap(outer_parameters_, inner_parameters);
    build_inner();
    std::swap(outer_parameters_, inner_parameters);
    return correlations;
}

PhysicalPtr PhysicalBuilder::as_fallback(const std::function<PhysicalPtr()>& build) {
    if (is_in_fallback_) return nullptr;
    const ScopedValue inside(is_in_fallback_, true);
    // A fallback plan rarely runs, so it must not change the estimates.
    const ScopedValue cost(subquery_cost_);
    const ScopedValue risk(has_risky_estimate_);
    return build();
}

ExprPtr PhysicalBuilder::resolve_subquery(const Expr& expr, const Slots& slots) {
    const auto& call = expr.get<SubqueryCall>();
    const bool is_init_plan = !call.comparison && is_constant(*call.plan);
    const bool is_shared = is_init_plan && !call.columns.empty();
    std::shared_ptr<PhysicalSubquery> own;
    std::shared_ptr<PhysicalSubquery>& physical =
        is_shared ? init_plans_[{call.kind, call.columns}] : own;
    if (!physical) {
        physical = build_subquery(call, slots);
        if (is_init_plan) physical->result_parameter = new_parameter();
        physical->is_repeatable = is_init_plan && is_repeatable(*call.plan);
    }
    return make_expr(ExprKind::kSubquery, expr.type, {}, expr.location,
                     std::shared_ptr<const PhysicalSubquery>(physical));
}

std::shared_ptr<PhysicalSubquery> PhysicalBuilder::build_subquery(const SubqueryCall& call,
                                                                  const Slots& slots) {
    auto physical = std::make_shared<PhysicalSubquery>();
    physical->kind = call.kind;
    physical->number = ++subqueries_;
    Estimator inner_estimator = estimator_;
    inner_estimator.learn(*call.plan);
    physical->constant = is_constant(*call.plan);
    physical->correlations = correlate(free_columns(*call.plan), slots, [&] {
        PhysicalBuilder inner(inner_estimator, methods_);
        inner.outer_parameters_ = outer_parameters_;
        inner.varying_ctes_ = varying_ctes_;
        inner.next_correlation_ = next_correlation_;
        inner.subqueries_ = subqueries_;
        inner.is_repeatable_ = only_reads();
        const bool needs_one_row = call.kind == SubqueryKind::kExists;
        const PathSet& paths = inner.search_.paths(*call.plan, {.stops_early = needs_one_row});
        const double fraction = needs_one_row ? 1 / paths.cheapest()->rows : 1;
        physical->plan = paths.cheapest(fraction)->build(inner, fraction);
        subquery_cost_ += paths.cheapest(fraction)->cost_at(fraction) + inner.subquery_cost_;
        has_risky_estimate_ |= inner.has_risky_estimate_;
        next_correlation_ = inner.next_correlation_;
        subqueries_ = inner.subqueries_;
        if (is_in_fallback_) return;
        built_subqueries_.push_back(physical);
        std::ranges::move(inner.built_subqueries_, std::back_inserter(built_subqueries_));
    });
    if (physical->constant && call.kind != SubqueryKind::kExists && only_reads())
        add_parallelism(physical->plan, parallel_settings(methods_.eval, estimator_.hints()));
    if (call.comparison) {
        // resolve() has already resolved the comparison's outer columns. Resolve the subquery's columns.
        ExprPtr comparison = call.comparison->clone();
        auto shift = static_cast<std::uint32_t>(slots.size());
        physical->outer_width = shift;
        rewrite(comparison, [&](ExprPtr& node) {
            if (node->kind != ExprKind::kColumn) return;
            const std::uint32_t slot = find_slot(physical->plan->columns, node->column());
            node->kind = ExprKind::kSlot;
            node->payload.emplace<ColumnId>(shift + slot);
        });
        physical->comparison = std::move(comparison);
        physical->hash_keys = subquery_keys(*physical);
    }
    return physical;
}

PhysicalPtr PhysicalBuilder::filtered(PhysicalPtr input, const ConditionList& conditions,
                                      double rows) {
    auto node = std::make_unique<PhysicalFilter>();
    node->conditions = resolve_all(conditions, input->columns);
    node->rows = rows;
    return finish(std::move(node), std::move(input));
}

PhysicalPtr PhysicalBuilder::filtered(PhysicalPtr input, const std::vector<ExprPtr>& conditions) {
    if (conditions.empty()) return input;
    const double rows = std::max(1.0, input->rows * estimator_.selectivity(conditions));
    return filtered(std::move(input), condition_list(conditions), rows);
}

PhysicalPtr PhysicalBuilder::build_values(const LogicalValues& op) {
    auto values = std::make_unique<PhysicalValues>();
    add_columns(op.columns, *values);
    values->past = op.past;
    for (const auto& row : op.rows) values->tuples.push_back(resolve_all(row, {}));
    values->rows = op.estimated_rows();
    return finish(std::move(values));
}

bool PhysicalBuilder::only_reads() {
    if (!is_repeatable_) is_repeatable_ = is_repeatable(*root_);
    return *is_repeatable_;
}

bool PhysicalBuilder::is_constant(const LogicalOp& plan) const {
    return free_columns(plan).empty() && (varying_ctes_.empty() || !reads_cte(plan, varying_ctes_));
}

PhysicalPtr PhysicalBuilder::with_cte(const LogicalCte& op,
                                      const std::function<PhysicalPtr()>& build_body) {
    auto node = std::make_unique<PhysicalCte>();
    node->cte = op.cte;
    node->name = op.name;
    node->changes_data = changes_data(op.child(0));
    if (!is_constant(op.child(0))) varying_ctes_.insert(op.cte);
    // Scans refer to positions in `columns`, so put the definition's slots in that order.
    PhysicalPtr definition = project_columns(build(op.child(0)), op.columns);
    PhysicalPtr body = build_body();
    if (!node->changes_data && count_cte_references(op.child(1), op.cte) == 1)
        if (PhysicalCteScan* scan = scan_run_once(*body, op.cte)) scan->is_only_reader = true;
    return finish(std::move(node), std::move(definition), std::move(body));
}

PhysicalPtr PhysicalBuilder::build_recursive(const LogicalRecursive& op) {
    auto node = std::make_unique<PhysicalRecursive>();
    node->cte = op.cte;
    node->all = op.all;
    for (std::uint32_t i = 0; i < op.columns.size(); ++i)
        if (op.compared.empty() || std::ranges::count(op.compared, i) > 0)
            node->compared.push_back(i);
    varying_ctes_.insert(op.cte);
    add_columns(op.columns, *node);
    node->rows = estimator_.rows(op);
    for (std::size_t i = 0; i < op.children.size(); ++i) {
        PhysicalPtr child = build(op.child(i));
        std::vector<std::uint32_t>& slots = node->inputs.emplace_back();
        for (ColumnId id : op.inputs[i]) slots.push_back(find_slot(child->columns, id));
        node->children.push_back(std::move(child));
    }
    return finish(std::move(node));
}

PhysicalPtr PhysicalBuilder::build_graph_search(const LogicalGraphSearch& op) {
    auto node = std::make_unique<PhysicalGraphSearch>();
    node->rules = op.rules;
    const LogicalOp& steps = op.child(GraphSearchRules::kAllSteps);
    node->has_constant_steps = is_constant(steps) && is_repeatable(steps);
    varying_ctes_.insert(op.rules.cte);
    add_columns(op.columns, *node);
    for (const OutputColumn& column : op.columns) node->names.push_back(column.name);
    node->rows = search_.rows(op);
    node->children.push_back(build(op.child()));
    for (ColumnId id : op.inputs[0]) node->start.push_back(find_slot(node->child().columns, id));
    for (std::size_t i = 1; i < op.children.size(); ++i)
        node->children.push_back(project_columns(build(op.child(i)), op.inputs[i]));
    return finish(std::move(node));
}

PhysicalPtr PhysicalBuilder::build_cte_scan(const LogicalCteScan& op) {
    auto node = std::make_unique<PhysicalCteScan>();
    node->cte = op.cte;
    node->alias = op.alias;
    add_columns(op.columns, *node);
    for (std::uint32_t i = 0; i < op.columns.size(); ++i) node->output.push_back(i);
    for (const OutputColumn& column : op.columns) node->names.push_back(column.name);
    node->rows = search_.rows(op);
    return finish(std::move(node));
}

}  // namespace aerolith

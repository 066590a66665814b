#include "planner/planner.h"

#include "catalog/cold_rows.h"
#include "common/stack_depth.h"
#include "planner/bind/masks/masked_writes.h"
#include "planner/cost/estimate.h"
#include "planner/cost/hidden_statistics.h"
#include "planner/physical/builder.h"
#include "planner/physical/cursor_rewind.h"
#include "planner/physical/parallel.h"
#include "planner/physical/plan_outline.h"
#include "planner/rules/check_constants.h"
#include "planner/rules/foreign/ship.h"
#include "planner/rules/row_at_a_time.h"
#include "planner/rules/rule.h"

namespace aerolith {

namespace {

PhysicalPlanPtr failing_plan(Error error) {
    PhysicalPlan plan;
    plan.root = std::make_unique<PhysicalEmpty>();
    plan.constant_error = std::move(error);
    return std::make_shared<const PhysicalPlan>(std::move(plan));
}

std::uint32_t disabled_rules(EvalContext& eval) {
    Result<std::string> names = eval.setting("aerolith.disabled_rules", true);
    if (!names.ok() || names->empty()) return 0;
    Result<std::uint32_t> rules = parse_rules(*names);
    return rules.ok() ? *rules : 0;
}

double cursor_fraction(EvalContext& eval) {
    constexpr double kMinFraction = 1e-10;
    const Result<std::string> fraction = eval.setting("cursor_tuple_fraction", true);
    return fraction.ok() ? std::max(kMinFraction, std::atof(fraction->c_str())) : 1;
}

/// A join can read a WITH query, which runs when it is first read.
bool has_effects_below_join(const LogicalOp& op) {
    if (op.kind == LogicalKind::kJoin) return !is_repeatable(op);
    if (op.kind == LogicalKind::kCte && !is_repeatable(op.child())) return true;
    return std::ranges::any_of(
        op.children, [](const LogicalPtr& child) { return has_effects_below_join(*child); });
}

void note_changed_tables(std::span<const TableUse> tables, PhysicalPlan& plan) {
    plan.changes_stored_rows = true;
    for (const auto& [table, access] : tables) {
        if (access != TableAccess::kWrite) continue;
        if (table->has_rows()) plan.written_tables.push_back(table->oid);
        if (!table->has_rows() || !table->rules.empty())
            plan.rewriting_roles.push_back(table->owner);
    }
}

PhysicalPlanPtr make_plan(LogicalPtr plan, std::span<const TableUse> tables, EvalContext& eval,
                          bool is_for_cursor, const PlanHints* hints) {
    RuleContext context{
        .eval = eval, .disabled = disabled_rules(eval), .outer = Estimator(eval, hints)};
    PlanMethods methods = plan_methods(eval);
    for (const TableUse& use : tables) {
        if (use.table->partition_key) methods.partitioned_tables.push_back(use.table);
        context.has_barrier_view |= !use.table->option("security_barrier").empty();
        context.hides_rows |= context.has_barrier_view || use.table->row_security;
        context.has_cold_tables |= is_cold(*use.table);
    }
    if (context.hides_rows) restrict_statistics(*plan, context.has_barrier_view);
    std::vector<ColumnId> wanted = output_columns(*plan);
    apply_rules(plan, context);
    if (deeper_than(*plan, kMaxPlanDepth)) return failing_plan(stack_depth_exceeded());
    Status constants = check_constants(*plan, eval);
    ship_to_foreign_servers(plan, context);
    read_cold_partitions(plan, context);
    const bool in_turn = needs_row_at_a_time(*plan);
    const SnapshotUse snapshot_use = find_snapshot_use(*plan);
    const bool has_repeatable_joins = !has_effects_below_join(*plan);
    const bool can_rerun = is_for_cursor && is_repeatable(*plan);
    Estimator estimator(eval, hints);
    estimator.learn(*plan);
    methods.hides_rows = context.hides_rows;
    PhysicalPlan built = PhysicalBuilder(estimator, methods)
                             .build_plan(*plan, is_for_cursor ? cursor_fraction(eval) : 1);
    // Join reordering can permute the output columns, so restore the order that the query specified.
    if (!wanted.empty()) built.root = project_columns(std::move(built.root), wanted);
    if (is_for_cursor && built.read_only) built.rewind = cursor_rewind(*built.root, can_rerun);
    if (built.read_only || (eval.other_nodes() > 0 && !in_turn)) {
        ParallelSettings settings = parallel_settings(eval, hints);
        settings.may_run_ahead = built.read_only;
        settings.may_repeat_builds = has_repeatable_joins;
        settings.may_push_down = !is_for_cursor;
        add_parallelism(built.root, settings);
    }
    built.partitioned_tables = std::move(methods.partitioned_tables);
    built.id = plan_id(built);
    built.hides_rows = context.hides_rows;
    built.snapshot_use = snapshot_use;
    for (const auto& [table, probe] : context.cold_writes) {
        built.cold_writes.push_back(
            {table, probe ? plan_query(probe->clone(), tables, eval) : nullptr});
        built.snapshot_use.is_unknown = true;
    }
    built.in_turn = in_turn;
    built.has_risky_estimate |= estimator.has_ignored_skew();
    built.depends_on_setting = estimator.has_read_setting();
    built.has_risky_estimate |= built.depends_on_setting;
    for (const TableUse& use : tables)
        if (use.table->has_rows()) built.tables.push_back(use.table->oid);
    if (!built.read_only && changes_stored_rows(*plan)) note_changed_tables(tables, built);
    if (!constants.ok()) built.constant_error = constants.take_error();
    return std::make_shared<const PhysicalPlan>(std::move(built));
}

}  // namespace

PhysicalPlanPtr plan_query(LogicalPtr plan, std::span<const TableUse> tables, EvalContext& eval,
                           bool is_for_cursor, const PlanHints* hints) {
    if (!hints || deeper_than(*plan, kMaxPlanDepth))
        return make_plan(std::move(plan), tables, eval, is_for_cursor, nullptr);
    // A hint that cannot be followed has distorted the costs, so each round plans without such hints. The last has none.
    constexpr int kMaxRounds = 3;
    PlanHints usable = *hints;
    for (int round = 1;; ++round) {
        PhysicalPlanPtr made = make_plan(plan->clone(), tables, eval, is_for_cursor, &usable);
        const std::vector<UnusedHint> unused =
            made->constant_error ? std::vector<UnusedHint>() : unused_hints(usable, *made);
        if (unused.empty()) return made;
        const bool drops_all = usable.is_pinned || round == kMaxRounds;
        for (const auto& [position, reason] : unused)
            if (usable.reports_unusable)
                eval.notice({.severity = Severity::kWarning,
                             .state = SqlState::kWarning,
                             .message = fmt::format("hint {} cannot be used: {}",
                                                    usable.all[position].text, reason),
                             .detail = drops_all
                                           ? fmt::format("The {} ignored.",
                                                         usable.is_pinned ? "pinned plan is"
                                                                          : "other hints are also")
                                           : ""});
        for (auto each = unused.rbegin(); each != unused.rend(); ++each)
            usable.all.erase(usable.all.begin() + static_cast<std::ptrdiff_t>(each->position));
        if (drops_all) usable.all.clear();
    }
}

PhysicalPlanPtr plan_statement(BoundStatement& bound, EvalContext& eval, const PlanHints* hints) {
    return plan_query(std::move(bound.plan), bound.tables, eval, bound.is_for_cursor, hints);
}

}  // namespace aerolith

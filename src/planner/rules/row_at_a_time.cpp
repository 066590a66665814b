#include "planner/rules/row_at_a_time.h"

#include <set>

namespace aerolith {
namespace {

struct Effects {
    std::size_t calls = 0;
    int triggers = 0;                  // among the calls
    std::set<std::int32_t> sequences;  // that the calls in column defaults advance
    bool runs_statements = false;
    bool changes_data = false;
    bool changes_settings = false, reads_settings = false;
    bool outputs_settings = false;  // reads them in a select list
};

/// Returns whether the operator itself processes its rows one at a time when it has row triggers.
bool is_row_at_a_time_itself(const LogicalModify& change) {
    if (!change.table->has_rows() || change.route) return false;
    return change.kind == LogicalKind::kUpdate ||
           (change.kind == LogicalKind::kInsert &&
            change.as<LogicalInsert>().conflict.action == ConflictClause::Action::kNone);
}

bool fires_before_rows(const RelationDescriptor& table) {
    return std::ranges::any_of(table.triggers, [](const TriggerDescriptor& trigger) {
        return trigger.each_row && trigger.timing != 'a';
    });
}

bool fires_on_route(const Route& route) {
    return fires_before_rows(*route.table) || std::ranges::any_of(route.partitions, fires_on_route);
}

void note_sequence(const Expr& call, Effects& effects) {
    const std::string_view name = call.call().function->signature.name;
    if (!call.call().function->spec->in_turn ||
        (name != "nextval" && name != "aerolith_next_identity"))
        return;
    if (const Expr& sequence = *call.children[0];
        sequence.kind == ExprKind::kConstant && !sequence.value().is_null())
        effects.sequences.insert(sequence.value().as<std::int32_t>());
}

void collect(const LogicalOp& op, Effects& effects) {
    auto add_call = [&](const auto& function) {
        const bool is_program =
            !function.spec->kernel && function.spec->volatility == Volatility::kVolatile;
        effects.calls += is_program || function.spec->in_turn;
        effects.runs_statements |= is_program;
        effects.changes_settings |= function.signature.name == "set_config";
        // The body of a user-defined function may call current_setting().
        effects.reads_settings |=
            !function.spec->kernel || function.signature.name == "current_setting";
        // Conditions are exempt, or every policy that reads a setting would slow down the scan below a volatile call.
        effects.outputs_settings |=
            op.kind == LogicalKind::kProject &&
            (function.spec->kernel ? function.signature.name == "current_setting"
                                   : function.spec->volatility == Volatility::kStable);
    };
    for_each_node(op, [&](const Expr& node) {
        if (node.kind == ExprKind::kFunction) {
            add_call(*node.call().function);
            if (op.kind == LogicalKind::kInsert) note_sequence(node, effects);
        } else if (node.kind == ExprKind::kSubquery) {
            collect(*node.get<SubqueryCall>().plan, effects);
        }
    });
    if (is_modify(op.kind)) {
        effects.changes_data = true;
        const auto& change = op.as<LogicalModify>();
        const bool fires =
            fires_before_rows(*change.table) || (change.route && fires_on_route(*change.route));
        effects.calls += fires;
        effects.triggers += fires;
        effects.runs_statements |= fires;
    }
    for (const LogicalPtr& child : op.children) collect(*child, effects);
}

}  // namespace

bool needs_row_at_a_time(const LogicalOp& plan) {
    Effects effects;
    collect(plan, effects);
    const bool only_triggers = effects.calls == 1 && effects.triggers == 1;
    if (only_triggers && is_modify(plan.kind) && is_row_at_a_time_itself(plan.as<LogicalModify>()))
        return false;
    // The rows get the same values in any order if each default advances a sequence of its own.
    return (effects.calls > 1 && effects.calls > effects.sequences.size()) ||
           (effects.runs_statements && (effects.changes_data || effects.outputs_settings)) ||
           (effects.changes_settings && effects.reads_settings);
}

}  // namespace aerolith

#include "planner/rules/snapshot_use.h"

#include "planner/logical/operator_order.h"
#include "planner/logical/operators.h"
#include "planner/physical/parallel_safety.h"

namespace aerolith {
namespace {

// Functions that are not immutable, and read no rows at the statement's snapshot.
constexpr std::string_view kWithoutEffects[] = {"now",
                                                "current_user",
                                                "current_setting",
                                                "clock_timestamp",
                                                "currval",
                                                "gen_random_uuid",
                                                "uuidv4",
                                                "uuidv7",
                                                "row_to_json",
                                                "to_json",
                                                "to_jsonb",
                                                "json_build_object",
                                                "json_build_array",
                                                "jsonb_build_object",
                                                "jsonb_build_array"};
constexpr std::string_view kWithEffects[] = {"nextval",
                                             "aerolith_next_identity",
                                             "random",
                                             "pg_advisory_lock",
                                             "pg_advisory_xact_lock",
                                             "pg_advisory_unlock",
                                             "pg_try_advisory_lock",
                                             "pg_try_advisory_xact_lock"};

void add_call(const Expr& node, SnapshotUse& use) {
    const FunctionCall& call = node.call();
    const auto& spec = *call.function->spec;
    const std::string_view name = call.function->signature.name;
    if (call.function->routine || may_compare_user_bounds(node))
        use.is_unknown = true;
    else if (std::ranges::count(kWithEffects, name) > 0)
        use.has_lasting_effects = true;
    else if (spec.volatility != Volatility::kImmutable &&
             std::ranges::count(kWithoutEffects, name) == 0)
        use.is_unknown |= spec.volatility == Volatility::kVolatile ||
                          !(call.is_cast || call.op || spec.format_dependent);
}

void add_plan(const LogicalOp& op, SnapshotUse& use);

void add_node(const Expr& node, SnapshotUse& use) {
    // The name in nextval('s') is looked up in the catalog, which the lease keeps current.
    const bool is_conversion =
        node.kind == ExprKind::kInOut || (node.kind == ExprKind::kFunction && node.call().is_cast);
    if (is_conversion && node.type.oid == type_oid::kRegclass) return;
    // The constraints of a domain, also within an array or a row, can call any function.
    if (node.kind == ExprKind::kFunction || node.kind == ExprKind::kInOut)
        use.is_unknown |= !parses_without_session(node.type.oid);
    if (node.kind == ExprKind::kFunction) add_call(node, use);
    if (node.kind == ExprKind::kSubquery) add_plan(*node.get<SubqueryCall>().plan, use);
    if (node.kind == ExprKind::kSetFunction) use.is_unknown = true;
    if (node.kind == ExprKind::kInOut)
        use.is_unknown |= volatility_of(node) != Volatility::kImmutable;
}

void add_route(const Route& route, SnapshotUse& use) {
    if (route.insert) add_plan(*route.insert, use);
    // A partition may be bound, created or thawed while the statement runs.
    use.is_unknown |= !route.insert && route.partitions.empty();
    for (const Route& partition : route.partitions) add_route(partition, use);
}

/// Unique indexes do not count: their checks read the newest versions under locks. Nor do foreign keys, whose checks
/// either lock the row that they find, or use Transaction::current_timestamp().
void add_change(const LogicalModify& change, SnapshotUse& use) {
    const auto scans_table = [](const ConstraintDescriptor& constraint) {
        return constraint.kind == 'x' || constraint.deferrable;
    };
    const RelationDescriptor& table = *change.table;
    // The journal of a table copy tells the changes of a row apart by their snapshots.
    use.is_unknown |= !table.triggers.empty() || table.copy ||
                      !(table.has_rows() || change.route) ||
                      std::ranges::any_of(table.constraints, scans_table);
    if (change.route) add_route(*change.route, use);
}

void add_plan(const LogicalOp& op, SnapshotUse& use) {
    for_each_node(op, [&](const Expr& node) { add_node(node, use); });
    use.scans += op.kind == LogicalKind::kScan;
    // The commands of a rule run the foreign key actions of each before the next.
    use.is_unknown |= op.kind == LogicalKind::kVirtualScan || op.kind == LogicalKind::kCommands;
    if (op.kind == LogicalKind::kMerge)
        for (const auto& member : op.as<LogicalMerge>().members) add_plan(*member, use);
    if (is_modify(op.kind)) add_change(op.as<LogicalModify>(), use);
    if (op.kind == LogicalKind::kValues) use.is_unknown |= op.as<LogicalValues>().past != nullptr;
    if (op.kind == LogicalKind::kSetFunction || op.kind == LogicalKind::kProjectSet)
        for (const SetFunctionItem& item : op.as<LogicalSetFunction>().items)
            use.is_unknown |=
                item.is_defined ||
                (item.function && (item.function->routine ||
                                   item.function->spec->volatility != Volatility::kImmutable));
    for (const LogicalPtr& child : op.children) add_plan(*child, use);
}

}  // namespace

SnapshotUse find_snapshot_use(const LogicalOp& plan) {
    SnapshotUse use{false};
    add_plan(plan, use);
    return use;
}

}  // namespace aerolith

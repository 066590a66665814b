#include "session/run/point_statement.h"

#include "planner/logical/operator_order.h"
#include "planner/physical/parallel_safety.h"
#include "planner/physical/plan.h"
#include "portal/portal.h"

namespace aerolith {

namespace {

/// The volatile functions of typical column defaults. None reads at the statement's snapshot.
constexpr std::string_view kKeyGenerators[] = {
    "nextval", "aerolith_next_identity", "gen_random_uuid", "uuidv4", "uuidv7", "clock_timestamp"};

bool node_may_read_rows(const Expr& node) {
    // The constraints of a domain, also within an array or a row, can call any function.
    if ((node.kind == ExprKind::kFunction || node.kind == ExprKind::kInOut) &&
        !parses_without_session(node.type.oid))
        return true;
    switch (node.kind) {
        case ExprKind::kSubquery:
        case ExprKind::kSetFunction:
            return true;
        case ExprKind::kInOut:
            return volatility_of(node) != Volatility::kImmutable;
        case ExprKind::kFunction: {
            const FunctionCall& call = node.call();
            if (call.function->routine || may_compare_user_bounds(node)) return true;
            const auto& spec = *call.function->spec;
            const std::string_view name = call.function->signature.name;
            if (spec.volatility != Volatility::kStable)
                return spec.volatility == Volatility::kVolatile &&
                       std::ranges::count(kKeyGenerators, name) == 0;
            const bool is_builtin_syntax = call.is_cast || call.op;
            return !is_builtin_syntax && name != "now" && name != "current_user" &&
                   name != "current_setting";
        }
        default:
            return false;
    }
}

bool expr_may_read_rows(const ExprPtr& expr) {
    bool reads = false;
    if (expr) walk(*expr, [&](const Expr& node) { reads = reads || node_may_read_rows(node); });
    return reads;
}

template <class Projection = std::identity>
bool any_may_read_rows(const auto& items, Projection projection = {}) {
    return std::ranges::any_of(items, expr_may_read_rows, projection);
}

constexpr auto kAssignedExpr = &std::pair<std::size_t, ExprPtr>::second;

/// Unique indexes do not count: their checks read the newest versions under locks. Nor do foreign keys, whose checks
/// either lock the row that they find, or use Transaction::current_timestamp().
bool change_may_read_rows(const PhysicalModify& change) {
    const auto scans_table = [](const ConstraintDescriptor& constraint) {
        return constraint.kind == 'x' || constraint.deferrable;
    };
    return change.route || !change.table->triggers.empty() ||
           std::ranges::any_of(change.table->constraints, scans_table) ||
           any_may_read_rows(change.checks, &RowCheck::condition) ||
           any_may_read_rows(change.generated, kAssignedExpr) ||
           any_may_read_rows(change.returning);
}

/// The journal of a table copy tells the changes of a row apart by their snapshots.
bool is_blind_insert(const PhysicalInsert& insert) {
    const PhysicalNode* source = &insert.child();
    for (; source->kind == PlanKind::kProject; source = &source->child())
        if (any_may_read_rows(static_cast<const PhysicalProject*>(source)->exprs)) return false;
    if (source->kind == PlanKind::kValues) {
        const auto& values = static_cast<const PhysicalValues&>(*source);
        const auto may_read = [](const auto& row) { return any_may_read_rows(row); };
        if (values.past || values.from_copy || std::ranges::any_of(values.tuples, may_read))
            return false;
    } else if (source->kind != PlanKind::kEmpty) {
        return false;
    }
    return !insert.table->copy && insert.table->kind != RelationKind::kView &&
           insert.conflict == ConflictClause::Action::kNone && !change_may_read_rows(insert) &&
           !any_may_read_rows(insert.values);
}

bool may_skip_only_row(const PhysicalLimit& limit) {
    return limit.offset ||
           (limit.limit && (!limit.limit->is_constant() || limit.limit->value().is_null() ||
                            limit.limit->value().as<std::int64_t>() < 1));
}

std::optional<PointStatement> find_point_scan(const PhysicalNode& node,
                                              std::optional<RowLockMode> lock) {
    switch (node.kind) {
        case PlanKind::kScan: {
            const auto& scan = static_cast<const PhysicalScan&>(node);
            if (!scan.unique_lookup || scan.index || scan.by_ctid ||
                expr_may_read_rows(scan.gate) || any_may_read_rows(scan.range.equal) ||
                any_may_read_rows(scan.filter))
                return std::nullopt;
            // A row that a condition rejects must stay unlocked.
            if (scan.gate || !scan.filter.empty()) lock.reset();
            return PointStatement{&scan, lock};
        }
        case PlanKind::kProject:
            if (any_may_read_rows(static_cast<const PhysicalProject&>(node).exprs))
                return std::nullopt;
            return find_point_scan(node.child(), lock);
        case PlanKind::kLimit: {
            const auto& limit = static_cast<const PhysicalLimit&>(node);
            if (limit.with_ties || expr_may_read_rows(limit.limit) ||
                expr_may_read_rows(limit.offset))
                return std::nullopt;
            std::optional<PointStatement> point = find_point_scan(node.child(), std::nullopt);
            if (point && may_skip_only_row(limit)) point->lock.reset();
            return point;
        }
        case PlanKind::kLockRows: {
            const auto& marks = static_cast<const PhysicalLockRows&>(node).marks;
            const bool is_exclusive =
                marks.size() == 1 && marks[0].strength >= RowLockStrength::kNoKeyUpdate;
            if (!is_exclusive) return find_point_scan(node.child(), std::nullopt);
            return find_point_scan(node.child(), marks[0].strength == RowLockStrength::kUpdate
                                                     ? RowLockMode::kUpdate
                                                     : RowLockMode::kNoKeyUpdate);
        }
        case PlanKind::kInsert:
            if (!is_blind_insert(static_cast<const PhysicalInsert&>(node))) return std::nullopt;
            return PointStatement();
        case PlanKind::kUpdate: {
            const auto& update = static_cast<const PhysicalUpdate&>(node);
            if (change_may_read_rows(update) ||
                any_may_read_rows(update.assignments, kAssignedExpr))
                return std::nullopt;
            // If a key column is assigned, the lock mode depends on the row.
            if (update.mark.strength == RowLockStrength::kUpdate)
                return find_point_scan(node.child(), std::nullopt);
            return find_point_scan(node.child(), RowLockMode::kNoKeyUpdate);
        }
        case PlanKind::kDelete:
            if (change_may_read_rows(static_cast<const PhysicalModify&>(node))) return std::nullopt;
            return find_point_scan(node.child(), RowLockMode::kUpdate);
        default:
            return std::nullopt;
    }
}

}  // namespace

std::optional<PointStatement> as_point_statement(const Prepared& prepared) {
    if (prepared.as_of || !prepared.routines.empty() || prepared.plan->constant_error)
        return std::nullopt;
    return find_point_scan(*prepared.plan->root, std::nullopt);
}

}  // namespace aerolith

#include "session/run/point_statement.h"

#include "planner/physical/plan.h"

namespace aerolith {

namespace {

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
            if (!scan.unique_lookup || scan.index || scan.by_ctid) return std::nullopt;
            // A row that a condition rejects must stay unlocked.
            if (scan.gate || !scan.filter.empty()) lock.reset();
            return PointStatement{&scan, lock};
        }
        case PlanKind::kProject:
            return find_point_scan(node.child(), lock);
        case PlanKind::kLimit: {
            const auto& limit = static_cast<const PhysicalLimit&>(node);
            if (limit.with_ties) return std::nullopt;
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
        case PlanKind::kUpdate: {
            const auto& update = static_cast<const PhysicalUpdate&>(node);
            if (update.route) return std::nullopt;
            // If a key column is assigned, the lock mode depends on the row.
            if (update.mark.strength == RowLockStrength::kUpdate)
                return find_point_scan(node.child(), std::nullopt);
            return find_point_scan(node.child(), RowLockMode::kNoKeyUpdate);
        }
        case PlanKind::kDelete:
            return find_point_scan(node.child(), RowLockMode::kUpdate);
        default:
            return std::nullopt;
    }
}

}  // namespace

std::optional<PointStatement> as_point_statement(const PhysicalPlan& plan) {
    if (plan.snapshot_use.is_unknown || plan.snapshot_use.scans != 1) return std::nullopt;
    return find_point_scan(*plan.root, std::nullopt);
}

}  // namespace aerolith

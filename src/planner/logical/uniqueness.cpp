#include "planner/logical/uniqueness.h"

#include "planner/logical/comparisons.h"

namespace aerolith {

bool is_unique_on(const LogicalOp& op, const std::set<ColumnId>& columns) {
    const auto is_given = [&](const ExprPtr& key) {
        return key->kind == ExprKind::kColumn && columns.contains(key->column());
    };
    switch (op.kind) {
        case LogicalKind::kScan: {
            const auto& scan = static_cast<const LogicalScan&>(op);
            std::set<std::int16_t> numbers;
            for (const ScanColumn& column : scan.columns)
                if (columns.contains(column.id)) numbers.insert(column.number);
            return includes_unique_key(*scan.table, numbers);
        }
        case LogicalKind::kProject: {
            std::set<ColumnId> below;
            for (const ProjectItem& item : static_cast<const LogicalProject&>(op).items)
                if (item.expr->kind == ExprKind::kColumn && columns.contains(item.column.id))
                    below.insert(item.expr->column());
            return is_unique_on(op.child(), below);
        }
        case LogicalKind::kAggregate: {
            const auto& aggregate = static_cast<const LogicalAggregate&>(op);
            return aggregate.grouping_sets.empty() &&
                   std::ranges::all_of(aggregate.groups, [&](const ProjectItem& group) {
                       return columns.contains(group.column.id);
                   });
        }
        case LogicalKind::kDistinct:
            return std::ranges::all_of(static_cast<const LogicalDistinct&>(op).keys, is_given);
        case LogicalKind::kLimit:
            if (const auto& limit = static_cast<const LogicalLimit&>(op);
                limit.limit && limit.limit->is_constant() && !limit.limit->is_null_constant() &&
                limit.limit->value().as<std::int64_t>() == 1 && !limit.with_ties)
                return true;
            [[fallthrough]];
        case LogicalKind::kFilter:
        case LogicalKind::kSort:
            return is_unique_on(op.child(), columns);
        default:
            return false;
    }
}

}  // namespace aerolith

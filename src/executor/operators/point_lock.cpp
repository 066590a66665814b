#include "executor/operators/point_lock.h"

#include "executor/operators/key_range.h"

namespace aerolith {

Status lock_point_row(const PhysicalNode& input, RowLockMode mode, ExecContext& context) {
    if (!context.transaction.has_commit_groups()) return {};
    if (input.kind == PlanKind::kProject) return lock_point_row(input.child(), mode, context);
    if (input.kind != PlanKind::kScan) return {};
    const auto& scan = static_cast<const PhysicalScan&>(input);
    // A row that a condition rejects must stay unlocked, and BEFORE STATEMENT triggers run before the lock.
    if (!scan.unique_lookup || scan.index || scan.by_ctid || scan.gate || !scan.filter.empty() ||
        !scan.table->triggers.empty())
        return {};
    const std::string key = TRY(lookup_key(scan, context));
    return key.empty() ? Status()
                       : context.transaction.lock_if_unchanged(context.snapshot, key, mode);
}

}  // namespace aerolith

#pragma once

#include "common/scoped_value.h"
#include "executor/context.h"
#include "planner/nodes/scan.h"

namespace aerolith {

/// While the result lives, the scan in `input` locks its rows in the request that fetches them; see
/// Transaction::lock_if_unchanged(). Does nothing unless `input` passes on every row that the scan reads by its key.
/// REQUIRES: the caller locks all rows of `input` in `mode`, if that is set.
inline ScopedValue<LockOnRead> lock_on_read(const PhysicalNode& input,
                                            std::optional<RowLockMode> mode, ExecContext& context) {
    if (input.kind == PlanKind::kProject) return lock_on_read(input.child(), mode, context);
    const auto* scan =
        input.kind == PlanKind::kScan ? static_cast<const PhysicalScan*>(&input) : nullptr;
    // A row that a condition rejects must stay unlocked, and a trigger must not find later rows locked.
    if (!scan || !mode || scan->by_ctid || !scan->filter.empty() ||
        !scan->table->triggers.empty() || context.statement.in_turn)
        return {context.worker.lock_on_read, LockOnRead()};
    return {context.worker.lock_on_read, LockOnRead{scan, *mode}};
}

}  // namespace aerolith

#pragma once

#include <functional>

#include "executor/operator.h"

namespace aerolith {

/// Returns whether the plan can run at a provisional snapshot, and is short enough for the saved round trip to matter.
bool suits_provisional_snapshot(const PhysicalPlan& plan);

/// Calls `run`, which runs a plan in `context`, at the snapshot of Transaction::begin_blind_statement(). No row reaches
/// `target` before all reads have been checked. Returns false if the statement must run again: its changes are then
/// undone, and the context is ready for another snapshot. See docs/internals/provisional-snapshots.md.
Result<bool> run_provisionally(ExecContext& context, PushTarget& target,
                               const std::function<Status(PushTarget&)>& run);

}  // namespace aerolith

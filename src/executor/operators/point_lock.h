#pragma once

#include "executor/context.h"
#include "planner/nodes/lock_rows.h"

namespace aerolith {

/// Saves a network call for an UPDATE or DELETE whose `input` selects one row by its primary key alone; see
/// Transaction::lock_if_unchanged(). Does nothing for other inputs. Call it before running the input.
Status lock_point_row(const PhysicalNode& input, RowLockMode mode, ExecContext& context);

}  // namespace aerolith

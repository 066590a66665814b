#pragma once

#include <optional>

#include "planner/physical/plan_fwd.h"
#include "txn/locks/lock_modes.h"

namespace aerolith {

/// A statement whose result depends on one stored row, which it finds by the primary key. See
/// docs/internals/point-statements.md.
struct PointStatement {
    const PhysicalScan* scan;  ///< points into the plan
    /// Set if the statement is certain to lock the row, should it exist.
    std::optional<RowLockMode> lock;
};

/// Returns nullopt if the plan may read anything else at its snapshot.
std::optional<PointStatement> as_point_statement(const PhysicalPlan& plan);

}  // namespace aerolith

#pragma once

#include <optional>

#include "planner/physical/plan_fwd.h"
#include "txn/locks/lock_modes.h"

namespace aerolith {

struct Prepared;

/// A statement whose result depends on one stored row, which it finds by the primary key, or on none. See
/// docs/internals/point-statements.md.
struct PointStatement {
    const PhysicalScan* scan =
        nullptr;  ///< points into the statement's generic plan; null for an INSERT
    std::optional<RowLockMode>
        lock;  ///< set if the statement is certain to lock the row, should it exist
};

/// Returns nullopt if the statement may read anything else at its snapshot. REQUIRES: the statement is planned.
std::optional<PointStatement> as_point_statement(const Prepared& prepared);

}  // namespace aerolith

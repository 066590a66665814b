#pragma once

#include "planner/nodes/modify.h"

namespace aerolith {

struct PhysicalInsert : PhysicalModify {
    static constexpr double kRowCost = 2;
    PhysicalInsert() : PhysicalModify(PlanKind::kInsert, "Insert", kRowCost) {}
    // The value of each non-dropped column, computed from the child's row
    std::vector<ExprPtr> values;
    ConflictClause::Action conflict = ConflictClause::Action::kNone;
    std::vector<Oid> arbiters;
    /// The SET list of ON CONFLICT DO UPDATE, as pairs of a position in `row` and the new value. The values read the
    /// existing row's slots followed by the proposed row's.
    std::vector<std::pair<std::size_t, ExprPtr>> conflict_assignments;
    ExprPtr conflict_where;
};

}  // namespace aerolith

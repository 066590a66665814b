#pragma once

#include "planner/nodes/modify.h"

namespace aerolith {

struct PhysicalInsert : PhysicalModify {
    static constexpr double kRowCost = 2;
    PhysicalInsert() : PhysicalModify(PlanKind::kInsert, "Insert", kRowCost) {}
    std::vector<ExprPtr> values;  // per live column, over the child's slots
    ConflictClause::Action conflict = ConflictClause::Action::kNone;
    std::vector<Oid> arbiters;
    /// For ON CONFLICT DO UPDATE. Evaluated over the existing row's slots followed by the proposed row's.
    std::vector<std::pair<std::size_t, ExprPtr>> conflict_assignments;  // position in `row`, value
    ExprPtr conflict_where;
};

}  // namespace aerolith

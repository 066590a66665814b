#pragma once

#include "planner/physical/plan.h"

namespace aerolith {

inline std::set<ColumnId> id_set(const std::vector<ColumnId>& ids) {
    return {ids.begin(), ids.end()};
}

/// left = right with one side each of the join, hashable in a common type.
struct EquiCondition {
    const Expr* left = nullptr;  ///< null: the condition is none
    const Expr* right = nullptr;
    Oid type = kInvalidOid;
    const Expr* condition = nullptr;
};

EquiCondition equi_condition(const Expr& condition, const std::set<ColumnId>& left,
                             const std::set<ColumnId>& right);

/// What a join's conditions are over.
std::vector<ColumnId> both_sides(const PhysicalNode& left, const PhysicalNode& right);

}  // namespace aerolith

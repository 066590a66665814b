#pragma once

#include "planner/physical/plan.h"

namespace aerolith {

/// Returns a hashable type to which both can be converted without changing equality, or kInvalidOid if there is none.
Oid common_key_type(Oid a, Oid b);

/// A join condition `left = right` in which each operand reads one side of the join, and both can be hashed as `type`.
struct EquiCondition {
    const Expr* left = nullptr;  ///< null if the condition is not such an equality
    const Expr* right = nullptr;
    Oid type = kInvalidOid;
    const Expr* condition = nullptr;
};

/// Splits `condition` into hash keys for a join whose sides have the columns `left` and `right`. The result's `left` is
/// null if the condition is not a hashable equality between the sides.
EquiCondition equi_condition(const Expr& condition, const std::set<ColumnId>& left,
                             const std::set<ColumnId>& right);

/// Returns the first of `conditions` that a spatial join can search by, or nullopt if there is none.
std::optional<SpatialCondition> spatial_condition(const std::vector<ExprPtr>& conditions,
                                                  const std::set<ColumnId>& left,
                                                  const std::set<ColumnId>& right);

/// Returns the slots that a join's conditions are evaluated over: the left columns followed by the right.
std::vector<ColumnId> both_sides(const PhysicalNode& left, const PhysicalNode& right);

}  // namespace aerolith

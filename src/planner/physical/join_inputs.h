#pragma once

#include <array>
#include <set>

#include "planner/physical/join_shape.h"
#include "planner/physical/path_search.h"

namespace aerolith {

/// One join under one goal: what the functions that offer its methods share.
class JoinInputs {
  public:
    JoinInputs(const LogicalJoin& op, const PathGoal& goal, PathSearch& search);

    /// Returns the paths of a side (0 or 1) under the goal's conditions that the side can apply.
    const PathSet& paths(std::size_t side, SortOrder order = {}, bool stops_early = false) const;
    const PlanPath& cheapest(std::size_t side) const { return *paths(side).cheapest(); }
    /// Returns the longest prefix of the goal's order that the side determines.
    SortOrder order_of(std::size_t side) const;

    const LogicalJoin& op;
    const PathGoal& goal;
    PathSearch& search;
    std::array<std::set<ColumnId>, 2> columns;
    /// The goal's conditions that each side applies, and those that are left for a filter above.
    std::array<ConditionList, 2> conditions;
    ConditionList kept;
    /// The join's conditions that can be keys of a hash table.
    std::vector<EquiCondition> equalities;
    /// Estimated, before `kept` is applied.
    double rows = 1;
};

/// Returns a hash join of two built sides, with all of their columns. For an inner join, `swaps` puts
/// the left side into the hash table.
PhysicalPtr plain_hash_join(const LogicalJoin& op, PhysicalPtr left, PhysicalPtr right, bool swaps,
                            PathSearch& search, PhysicalBuilder& builder);

void offer_hash_join(const JoinInputs& join, PathSet& set);
void offer_merge_joins(const JoinInputs& join, PathSet& set);
/// Uses the paths in `set` as an upper bound for the cost.
void offer_nested_loops(const JoinInputs& join, PathSet& set);

}  // namespace aerolith

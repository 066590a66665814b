#pragma once

#include <array>
#include <set>

#include "planner/hints/plan_hints.h"
#include "planner/physical/join_shape.h"
#include "planner/physical/path_search.h"

namespace aerolith {

/// The state shared by the functions that generate the paths of one join for one PathGoal.
class JoinInputs {
  public:
    JoinInputs(const LogicalJoin& op, const PathGoal& goal, PathSearch& search);

    /// Returns the paths of the left (0) or right (1) side, with those of the parent's conditions that the side can
    /// apply. `order` and `stops_early` are as in PathGoal.
    const PathSet& paths(std::size_t side, SortOrder order = {}, bool stops_early = false) const;
    const PlanPath& cheapest(std::size_t side) const { return *paths(side).cheapest(); }
    /// Returns the longest prefix of the goal's order that can be expressed over the columns of `side`.
    SortOrder order_of(std::size_t side) const;

    bool allows(Hint::Method method, std::size_t outer = 0) const {
        return (methods & method) != 0 && outer_side.value_or(outer) == outer;
    }

    const LogicalJoin& op;
    const PathGoal& goal;
    PathSearch& search;
    /// The methods that the join's hint allows, or without one the settings enable_*.
    unsigned methods = 0;
    bool has_method_hint = false;
    std::optional<std::size_t> outer_side;  ///< set by a Leading hint
    std::optional<bool> memoizes;           ///< set by a Memoize or NoMemoize hint
    std::array<std::set<ColumnId>, 2> columns;
    /// The parent's conditions that each side applies. `kept` holds the others, which need a filter above the join.
    std::array<ConditionList, 2> conditions;
    ConditionList kept;
    /// The join's conditions that can be keys of a hash table.
    std::vector<EquiCondition> equalities;
    /// If there are no `equalities`: the condition that a spatial join would search by.
    std::optional<SpatialCondition> spatial;
    /// The join's estimated output rows, before the filter on the conditions in `kept`.
    double rows = 1;
};

/// Returns a hash join of two already built sides that outputs all their columns. For an inner join, `swaps` = true
/// builds the hash table on the left side instead of the right.
PhysicalPtr plain_hash_join(const LogicalJoin& op, PhysicalPtr left, PhysicalPtr right, bool swaps,
                            PathSearch& search, PhysicalBuilder& builder);

/// Adds the hash join paths of `join` to `set`.
void offer_hash_join(const JoinInputs& join, PathSet& set);
/// Adds the merge join paths of `join` to `set`, if any are worth considering.
void offer_merge_joins(const JoinInputs& join, PathSet& set);
/// Adds the nested loop paths of `join` to `set`. Uses the paths already in `set` as an upper bound on the cost.
void offer_nested_loops(const JoinInputs& join, PathSet& set);

}  // namespace aerolith

#pragma once

#include "planner/bind/scope.h"

namespace aerolith {

/// The bound clauses of one SELECT, collected before its operators are built.
struct SelectLevel {
    explicit SelectLevel(Scope& scope) : scope(scope) {}

    Scope& scope;
    LogicalPtr plan;
    std::vector<ProjectItem> targets;
    // The length of the select list; later targets are only for ORDER BY and DISTINCT ON
    std::size_t visible_targets = 0;
    ExprPtr having;
    std::vector<SortKey> order;
    std::vector<ExprPtr> distinct_on;
    std::vector<ProjectItem> groups;
    /// For each entry of `groups`, the index of the select list item that it refers to, or SIZE_MAX. With grouping
    /// sets, equal items are separate keys, because one can be NULL where the other is not.
    std::vector<std::size_t> group_targets;
    bool has_grouping_sets = false;
    /// Each grouping set, as indexes into `groups`. Empty without GROUPING SETS, ROLLUP or CUBE.
    std::vector<std::vector<std::size_t>> grouping_sets;
    struct Grouping {
        OutputColumn column;
        std::vector<std::size_t> groups;
    };
    std::vector<Grouping> groupings;  // GROUPING(...) calls
    bool has_group_by = false;
    int first_aggregate = -1;  // location of the first aggregate call; -1 if none
    std::vector<AggregateItem> aggregates;

    /// Calls `visit(ExprPtr&)` for every expression computed after grouping.
    template <class F>
    Status each_output(F&& visit) {
        for (ProjectItem& item : targets) TRY(visit(item.expr));
        if (having) TRY(visit(having));
        return {};
    }
};

/// Makes `op` the new root of `plan`, with the old root as its last child.
inline void put_on_top(LogicalPtr op, LogicalPtr& plan) {
    op->children.push_back(std::move(plan));
    plan = std::move(op);
}

}  // namespace aerolith

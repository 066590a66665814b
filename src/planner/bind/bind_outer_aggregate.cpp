#include "planner/bind/binder.h"

/// An aggregate, and GROUPING, is computed by the innermost query whose columns it reads:
///   SELECT (SELECT sum(t.a)) FROM t
/// sums over t, once, and the subquery sees the sum.
namespace aerolith {
namespace {

/// The innermost query, from `scope` outwards, that one of the columns is of; null: none.
const Scope* innermost_owner(const std::set<ColumnId>& columns, const Scope& scope) {
    for (const Scope* query = &scope; query; query = query->parent) {
        for (ColumnId id : columns) {
            if (query->owns(id)) return query;
        }
    }
    return nullptr;
}

/// An aggregate of `query` must not take another one of it as an argument.
Status check_nesting(const Scope& query, const std::set<ColumnId>& arguments) {
    for (const AggregateItem& item : query.inner_aggregates) {
        if (!arguments.contains(item.column.id)) continue;
        return error(SqlState::kGroupingError, "aggregate function calls cannot be nested")
            .at(item.call->location);
    }
    return {};
}

}  // namespace

ExprPlace Binder::place_within(const Scope& query) const {
    for (std::size_t i = sub_links_.size(); i-- > 0;) {
        if (sub_links_[i].first == &query) return sub_links_[i].second;
    }
    return ExprPlace::kFromSubquery;
}

Result<ExprPtr> Binder::place_aggregate(ExprPtr aggregate, const Scope& scope, ExprPlace place) {
    std::set<ColumnId> columns;
    collect_columns(*aggregate, columns);
    const int location = aggregate->location;
    const Scope* home = innermost_owner(columns, scope);
    if (!home) home = &scope;
    if (home != &scope) place = place_within(*home);
    TRY(aggregate->kind == ExprKind::kGrouping ? check_grouping_place(location, place)
                                               : check_aggregate_place(location, place));
    TRY(check_nesting(*home, columns));
    if (home == &scope) return aggregate;
    OutputColumn column = new_output("", aggregate->type);
    if (record_) record_->outer_aggregates.emplace(column.id, aggregate->clone());
    home->inner_aggregates.push_back({column, std::move(aggregate)});
    return make_column(column.id, column.type, location);
}

}  // namespace aerolith

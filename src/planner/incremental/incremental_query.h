#pragma once

#include "planner/bind/bound_statement.h"

namespace aerolith {

/// An aggregate of an incremental view.
struct IncrementalAggregate {
    /// kFolded is any other aggregate whose state can be stored. Rows cannot be removed from it, so it is computed again.
    enum class Kind : std::uint8_t { kCount, kSum, kAverage, kMin, kMax, kAnyValue, kFolded };
    Kind kind = Kind::kCount;
    Type result;
    bool is_distinct = false;  ///< only for count, sum and avg
    const AggregateFunction* function = nullptr;
    std::vector<Type> arguments = {};
    /// The position of its first column in IncrementalQuery::input. With kFolded, that column only stands for FILTER, and the
    /// arguments follow.
    std::size_t column = 0;

    /// Returns whether the result is one of the input values.
    bool selects_value() const { return kind >= Kind::kMin && kind != Kind::kFolded; }
};

/// The query of an incremental view, divided at its aggregation. In a query without one, identical rows form a group.
struct IncrementalQuery {
    /// The id of the CTE that `output` reads. The changes of a table have its OID as their id.
    static constexpr std::uint32_t kGroupRows = 1;

    /// A table or leaf partition, and the attnums of the columns on which the result depends.
    struct Source {
        RelationPtr table;
        std::set<std::int16_t> columns;
        std::uint32_t scans = 0;
    };

    std::map<Oid, Source> sources;
    /// Returns the grouping values, and then the columns of each aggregate, which ignores a row if its first one is NULL.
    LogicalPtr input;
    std::size_t input_width = 0;
    std::vector<Type> group_types;
    std::vector<IncrementalAggregate> aggregates;
    bool is_aggregated = false;
    /// Applies HAVING and the select list to rows of grouping values, aggregate results and a bytea tag. Returns the
    /// view's columns and the tag.
    LogicalPtr output;
    bool uses_time_zone = false;
    /// True if the query calls a user-defined function or uses a domain, and so could keep the rows that it is given.
    bool can_keep_rows = false;
    ColumnId next_column = 0;
};

/// Returns whether the aggregate's result is exactly that of the query, including the rounding.
bool is_exact_in_view(const Expr& aggregate);
/// Returns the kind of an aggregate call, or nullopt if an incremental view cannot have its function.
std::optional<IncrementalAggregate::Kind> incremental_kind(const AggregateFunction& function);

/// Divides a query, and consumes `bound.plan`. `bound` must outlive the result. Fails with 0A000 and the reason if the
/// query cannot be maintained incrementally.
Result<IncrementalQuery> analyze_incremental_query(BoundStatement& bound);

}  // namespace aerolith

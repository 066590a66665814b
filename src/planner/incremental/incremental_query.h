#pragma once

#include "planner/bind/bound_statement.h"

namespace aerolith {

/// An aggregate from which input rows can be removed again.
struct IncrementalAggregate {
    enum class Kind : std::uint8_t { kCount, kSum, kAverage, kMin, kMax, kAnyValue };
    Kind kind = Kind::kCount;
    Type result;

    /// Returns whether the result is one of the input values.
    bool selects_value() const { return kind >= Kind::kMin; }
};

/// The query of an incremental view, divided at its aggregation. In a query without one, identical rows form a group.
struct IncrementalQuery {
    /// The id of the CTE that `output` reads. The changes of a table have its OID as their id.
    static constexpr std::uint32_t kGroupRows = 1;

    /// A table or leaf partition, and the attnums of the columns on which the result depends.
    struct Source {
        RelationPtr table;
        std::set<std::int16_t> columns;
    };

    std::map<Oid, Source> sources;
    /// Returns the grouping values, and then one argument for each aggregate. Aggregates ignore NULL arguments.
    LogicalPtr input;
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

/// Divides a query, and consumes `bound.plan`. `bound` must outlive the result. Fails with 0A000 and the reason if the
/// query cannot be maintained incrementally.
Result<IncrementalQuery> analyze_incremental_query(BoundStatement& bound);

}  // namespace aerolith

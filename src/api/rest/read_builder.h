#pragma once

#include "api/rest/embedding.h"
#include "api/rest/expressions.h"

namespace aerolith::api::rest {

/// The clauses of a generated query.
struct SelectSql {
    struct Output {
        std::string name;
        Sql value;  ///< the argument, if there is an aggregate
        std::string aggregate, aggregate_cast;
        bool is_json = false;  ///< whether the type is json, which GROUP BY cannot compare
    };
    std::vector<Output> outputs;
    Sql from, joins, where, order, range;

    /// Returns whether an output is an aggregate.
    bool is_grouped() const;
    /// Returns a form of `value`, which is constant within each group, that is valid after grouping.
    Sql per_group(const Sql& value) const;
    /// Returns the query.
    Sql all() const;
    /// Returns a query that has one row for each row of all() before LIMIT and OFFSET.
    Sql for_counting() const;
};

/// Limits that an administrator has set for the role.
struct ReadLimits {
    std::optional<std::int64_t> max_rows;  ///< for each resource
    bool allows_aggregates = true;
};

/// Translates the selections of one request into SQL. An embedded resource becomes a correlated subquery, so the whole
/// request is one statement. The methods fail with PostgREST's codes, 42703, or 54001 if the SQL grows too large.
class ReadBuilder {
  public:
    ReadBuilder(std::string_view profile, ReadLimits limits) : profile_(profile), limits_(limits) {}

    /// Returns the query for `selection`.
    Result<SelectSql> select(Source& source, const Selection& selection);
    /// Returns the query without its conditions and range.
    Result<SelectSql> project(Source& source, const Selection& selection);
    /// Returns the conjunction of the source's link, the filters and the !inner resources. It may be empty.
    Result<Sql> where(Source& source, const Selection& selection);
    /// Returns the sort keys. A term that is not a field may name an output of `query`.
    Result<Sql> order(Source& source, const Selection& selection, const SelectSql& query = {});

  private:
    struct Child {
        Source source;
        bool is_to_one;
    };

    Result<Child> open(Source& parent, const SelectItem& item);
    Status add_field(Source& source, const SelectItem& item, SelectSql& query) const;
    Status add_embedded(Source& parent, const SelectItem& item, SelectSql& query);
    Result<Sql> subquery(const Sql& value, Source& source, const Selection& selection);
    Result<Sql> exists(Source& parent, const SelectItem& item);
    Result<Sql> condition(Source& source, const Selection& selection, const Condition& tree);
    Result<Sql> comparison(Source& source, const Selection& selection, const Condition& filter);
    Result<Sql> related_sort_key(Source& parent, const Selection& selection, const OrderTerm& term);

    std::string_view profile_;
    ReadLimits limits_;
    int subqueries_ = 0, comparisons_ = 0;
};

/// Returns the LIMIT and OFFSET clauses.
Sql range_sql(const RowRange& range);

}  // namespace aerolith::api::rest

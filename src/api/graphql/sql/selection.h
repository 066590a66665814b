#pragma once

#include "api/graphql/sql/plan.h"

namespace aerolith::api::graphql {

/// Translates selected fields to SQL expressions, and records in a plan where their values are. Each relation becomes a
/// correlated subquery with its own LIMIT, which the planner turns into one bounded index scan per parent row.
class SelectionCompiler {
  public:
    explicit SelectionCompiler(Plan& plan) : plan_(plan) {}

    /// Adds the values of `fields` to the tuple of `row`.
    Status add_fields(std::span<const SelectedField> fields, RowScope& row);
    ScopeFactory& scopes() { return scopes_; }

  private:
    Result<Sql> scalar_function(const SelectedField& selected, RowScope& parent);
    Result<Sql> single_row(const SelectedField& selected, RowScope& parent);
    Result<Sql> connection(const SelectedField& selected, RowScope& parent);
    Status add_nodes(const SelectedField& connection, ConnectionLayout& layout, RowScope& rows);

    Plan& plan_;
    ScopeFactory scopes_;
};

/// Returns the FROM item of a field that has a table, and in `condition` the restriction that belongs to it.
Result<Sql> row_source(const SelectedField& selected, RowScope& parent, RowScope& rows,
                       Sql& condition);

}  // namespace aerolith::api::graphql

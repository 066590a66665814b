#pragma once

#include "planner/bind/binder.h"

namespace aerolith {

/// Describes an automatically updatable view: a filter and projection over one base relation.
struct SimpleView {
    /// Analyzes `view`. If it is not automatically updatable, the result has `obstacle` set.
    static Result<SimpleView> of(const RelationDescriptor& view, BindEnvironment environment);

    /// The reason why the view is not updatable, such as "containing DISTINCT"; empty if it is. If this is set, the
    /// other fields must not be used.
    std::string_view obstacle;
    StoredTree tree;
    std::shared_ptr<const ast::Statement> statement;
    RelationPtr base;
    /// For each view column, the number of the base column that it references, or 0 if it is computed.
    std::vector<std::int16_t> sources;
    /// The numbers of the view's columns that are system columns of `base`.
    std::set<std::int16_t> system_columns;

    const ast::SelectStatement& query() const { return statement->as<ast::SelectStatement>(); }
    std::int16_t source_of(std::int16_t column) const {
        return sources[static_cast<std::size_t>(column) - 1];
    }
    /// Binds the view's WHERE clause over a row of `base`. REQUIRES: the query has a WHERE clause.
    Result<ExprPtr> bind_where(const std::vector<ScanColumn>& row, BindContext& context) const;
    /// Binds the view's columns over a row of `base`. The entry is null for a column that reads a system column.
    Result<std::vector<ExprPtr>> bind_columns(const std::vector<ScanColumn>& row,
                                              BindContext& context) const;
};

/// Returns the error (0A000) for a statement that modifies a view and needs a system column of its base table.
Error system_column_through_view();

/// Returns the role whose privileges apply to the relations that `view` reads: its owner, or kInvalidOid (the current
/// user) for a security_invoker view.
Oid view_access_role(const RelationDescriptor& view);

/// Returns the operations that `relation` supports, as a mask of TriggerDescriptor's event bits. `column` is the column
/// to be written, or 0 for any. INSTEAD OF triggers count only if `by_triggers` is true.
Result<std::uint8_t> updatable_events(const RelationDescriptor& relation, std::int16_t column,
                                      bool by_triggers, const BindEnvironment& environment);

/// Returns whether `relation` supports DELETE and UPDATE of `column` (0 for any) without relying on triggers.
bool is_updatable(const RelationDescriptor& relation, std::int16_t column,
                  const BindEnvironment& environment);

/// Returns whether `relation` supports INSERT without relying on triggers.
bool is_insertable(const RelationDescriptor& relation, const BindEnvironment& environment);

}  // namespace aerolith

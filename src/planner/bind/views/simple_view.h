#pragma once

#include "planner/bind/binder.h"

namespace aerolith {

/// A view as a selection and projection of one relation, through which that can be changed.
struct SimpleView {
    static Result<SimpleView> of(const RelationDescriptor& view, BindEnvironment environment);

    /// Why it is none: "containing DISTINCT". Then nothing else is set.
    std::string_view obstacle;
    StoredTree tree;
    std::shared_ptr<const ast::Statement> statement;
    RelationPtr base;
    /// For each column of the view, attnum of the one that it is; 0: it is computed.
    std::vector<std::int16_t> sources;
    /// The numbers of the view's columns that are system columns of `base`.
    std::set<std::int16_t> system_columns;

    const ast::SelectStatement& query() const { return statement->as<ast::SelectStatement>(); }
    std::int16_t source_of(std::int16_t column) const {
        return sources[static_cast<std::size_t>(column) - 1];
    }
    /// Binds the query's WHERE over a row of `base`. REQUIRES: it has one.
    Result<ExprPtr> bind_where(const std::vector<ScanColumn>& row, BindContext& context) const;
    /// Binds the view's columns over a row of `base`. Those that read system columns are null.
    Result<std::vector<ExprPtr>> bind_columns(const std::vector<ScanColumn>& row,
                                              BindContext& context) const;
};

/// 0A000, for a change that needs a system column of the table behind a view.
Error system_column_through_view();

/// Whose rights count for what a view reads; invalid: the current user's.
Oid reader_of(const RelationDescriptor& view);

/// Of TriggerDescriptor's events, those that a relation takes. `column`: one that is to be written; 0:
/// any.
Result<std::uint8_t> possible_changes(const RelationDescriptor& relation, std::int16_t column,
                                      bool by_triggers, const BindEnvironment& environment);

/// Without triggers.
bool is_updatable(const RelationDescriptor& relation, std::int16_t column,
                  const BindEnvironment& environment);

}  // namespace aerolith

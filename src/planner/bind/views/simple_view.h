#pragma once

#include "planner/bind/binder.h"

namespace aerolith {

/// A view as a selection and projection of one relation, through which that can be changed.
struct SimpleView {
    static Result<SimpleView> of(const RelationDescriptor& view, BindEnvironment environment);

    /// Why it is none: "containing DISTINCT". Then nothing else is set.
    std::string_view obstacle;
    RawStatement statement;
    RelationPtr base;
    /// `base` by the names that the view's query has for it and its columns.
    RelationDescriptor aliased;
    /// For each column of the view, attnum of the one that it is; 0: it is computed.
    std::vector<std::int16_t> sources;

    const ast::SelectStatement& query() const {
        return statement.statement->as<ast::SelectStatement>();
    }
    std::int16_t source_of(std::int16_t column) const {
        return sources[static_cast<std::size_t>(column) - 1];
    }
    /// One of the query's expressions over a row of `base`.
    Result<ExprPtr> bind(const ast::Expr& expr, std::vector<ScanColumn> row,
                         BindContext& context) const;
};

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

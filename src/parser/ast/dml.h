#pragma once

#include "parser/ast/option.h"
#include "parser/ast/select.h"

namespace aerolith::ast {

/// A target column of INSERT or UPDATE, optionally followed by .field or [index] steps.
struct AssignmentTarget {
    std::string_view column;
    List<IndirectionStep> steps;
    int location = -1;
};

struct Assignment {
    AssignmentTarget target;
    /// The assigned expression, which may be a SetToDefault or MultiAssign node.
    const Expr* value = nullptr;
};

/// A key of an index or of an ON CONFLICT target: either a column or an expression.
struct IndexElement {
    std::string_view column;     ///< Empty if the key is an expression.
    const Expr* expr = nullptr;  ///< Null if the key is a column.
    ObjectName collation;
    ObjectName operator_class;
    List<Option> class_options;
    SortDirection direction = SortDirection::kDefault;
    NullsOrder nulls = NullsOrder::kDefault;
    int location = -1;
};

struct OnConflict {
    List<IndexElement> arbiter;
    const Expr* arbiter_where = nullptr;
    std::string_view constraint;  ///< The name in ON CONFLICT ON CONSTRAINT; empty if none.
    bool do_update = false;
    List<Assignment> assignments;
    const Expr* where = nullptr;
    int location = -1;
};

enum class Overriding : std::uint8_t { kNone, kUser, kSystem };

/// RETURNING [WITH (OLD AS ..., NEW AS ...)] ...
struct Returning {
    List<Target> targets;                   ///< Empty if the statement has no RETURNING clause.
    std::string_view old_alias, new_alias;  ///< Empty if not specified.
};

struct InsertStatement : StatementOf<StatementKind::kInsert> {
    const WithClause* with = nullptr;
    RelationName relation;
    std::string_view alias;
    List<AssignmentTarget> columns;
    const SelectStatement* source = nullptr;  ///< Null for DEFAULT VALUES.
    Overriding overriding = Overriding::kNone;
    const OnConflict* on_conflict = nullptr;
    Returning returning;
};

struct UpdateStatement : StatementOf<StatementKind::kUpdate> {
    const WithClause* with = nullptr;
    const RelationRef* relation = nullptr;
    List<Assignment> assignments;
    List<const TableRef*> from;
    const Expr* where = nullptr;  ///< A CurrentOf node for WHERE CURRENT OF.
    Returning returning;
};

struct DeleteStatement : StatementOf<StatementKind::kDelete> {
    const WithClause* with = nullptr;
    const RelationRef* relation = nullptr;
    List<const TableRef*> using_tables;
    const Expr* where = nullptr;  ///< A CurrentOf node for WHERE CURRENT OF.
    Returning returning;
};

}  // namespace aerolith::ast

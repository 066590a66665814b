#pragma once

#include <optional>

#include "parser/ast/dml.h"
#include "planner/deparse/query_record.h"

namespace aerolith {

/// The clauses of a bound INSERT, UPDATE, DELETE or MERGE that SELECT does not have, kept for deparsing. The
/// QueryRecord that owns it holds WITH, FROM or USING, WHERE (for MERGE, ON) and RETURNING.
struct ChangeRecord {
    /// A field or subscript after the column of an assignment.
    struct Step {
        ast::IndirectionStep::Kind kind = ast::IndirectionStep::Kind::kField;
        std::string field;
        ExprPtr lower, upper;
    };
    struct Assignment {
        std::string column;
        Type type;  ///< type of the column, or of the field or element that `steps` select
        std::vector<Step> steps = {};
        ExprPtr value = {};  ///< null for DEFAULT
        /// For SET (a, b) = (SELECT ...): the subquery. It is set only in the first column's entry, whose `width` is
        /// the number of assigned columns.
        std::shared_ptr<const QueryRecord> query = {};
        std::size_t width = 1;
    };
    /// The single action of an INSERT or UPDATE, or one WHEN clause of MERGE.
    struct Action {
        ExprPtr condition;
        std::vector<Assignment> assignments;     ///< for INSERT, only the target columns
        std::vector<std::vector<ExprPtr>> rows;  ///< rows of VALUES; an entry is null for DEFAULT
        ast::Overriding overriding = ast::Overriding::kNone;
    };
    struct Conflict {
        std::string constraint;
        std::vector<ExprPtr> arbiters;
        ExprPtr predicate, where;
        std::vector<Assignment> assignments;  ///< empty for DO NOTHING
    };

    const ast::Statement* syntax = nullptr;
    /// A synthetic SELECT to which the owning QueryRecord's `syntax` points
    ast::SelectStatement select;
    ast::RelationRef target, excluded;
    /// OLD and NEW of RETURNING. Each is among the QueryRecord's tables only if it is in scope.
    ast::RelationRef versions[2];
    std::vector<Action> actions;
    std::shared_ptr<const QueryRecord> source;  ///< the query of INSERT ... SELECT
    std::optional<Conflict> conflict;
};

}  // namespace aerolith

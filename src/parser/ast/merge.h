#pragma once

#include "parser/ast/dml.h"

namespace aerolith::ast {

/// WHEN [NOT] MATCHED [BY SOURCE | BY TARGET] [AND condition] THEN ...
struct MergeWhen {
    enum class Action : std::uint8_t { kNothing, kInsert, kUpdate, kDelete };

    bool matched = false;    ///< True if the clause applies to an existing row of the target.
    bool by_source = false;  ///< NOT MATCHED BY SOURCE, which implies `matched`.
    const Expr* condition = nullptr;
    Action action = Action::kNothing;
    List<Assignment> assignments;    ///< The SET list, if the action is kUpdate.
    List<AssignmentTarget> columns;  ///< The column list, if the action is kInsert.
    Overriding overriding = Overriding::kNone;
    /// The VALUES row of INSERT; empty for DEFAULT VALUES. An element may be SetToDefault.
    ExprList values;
};

struct MergeStatement : StatementOf<StatementKind::kMerge> {
    const WithClause* with = nullptr;
    const RelationRef* relation = nullptr;
    const TableRef* source = nullptr;
    const Expr* condition = nullptr;
    List<MergeWhen> when;
    Returning returning;
};

}  // namespace aerolith::ast

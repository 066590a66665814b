#pragma once

#include "parser/ast/dml.h"

namespace aerolith::ast {

/// WHEN [NOT] MATCHED [AND condition] THEN ...
struct MergeWhen {
    enum class Action : std::uint8_t { kNothing, kInsert, kUpdate, kDelete };

    bool matched = false;
    const Expr* condition = nullptr;
    Action action = Action::kNothing;
    List<Assignment> assignments;  ///< Used by kUpdate.
    List<AssignmentTarget> columns;  ///< Used by kInsert.
    Overriding overriding = Overriding::kNone;
    ExprList values;  ///< Empty for DEFAULT VALUES. An element may be SetToDefault.
};

struct MergeStatement : StatementOf<StatementKind::kMerge> {
    const WithClause* with = nullptr;
    const RelationRef* relation = nullptr;
    const TableRef* source = nullptr;
    const Expr* condition = nullptr;
    List<MergeWhen> when;
};

}  // namespace aerolith::ast

#pragma once

#include "parser/ast/expr.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

struct CreateRuleStatement : StatementOf<StatementKind::kCreateRule> {
    bool replace = false;
    std::string_view name;
    StatementKind event = StatementKind::kSelect;
    RelationName table;
    std::string_view condition;  ///< As written; empty: none.
    bool instead = false;
    List<std::string_view> actions;  ///< As written; none: NOTHING.
};

}  // namespace aerolith::ast

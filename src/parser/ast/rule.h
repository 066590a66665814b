#pragma once

#include "parser/ast/expr.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

struct CreateRuleStatement : StatementOf<StatementKind::kCreateRule> {
    bool replace = false;
    std::string_view name;
    StatementKind event = StatementKind::kSelect;
    RelationName table;
    std::string_view condition;  ///< Source text of the WHERE condition; empty if none.
    bool instead = false;
    List<std::string_view> actions;  ///< Source text of each action; empty for DO NOTHING.
};

}  // namespace aerolith::ast

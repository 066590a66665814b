#pragma once

#include "parser/ast/option.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

/// CREATE, ALTER and DROP RESOURCE GROUP
struct ResourceGroupStatement : StatementOf<StatementKind::kResourceGroup> {
    enum class Action : std::uint8_t { kCreate, kSet, kReset, kRename, kDrop };
    Action action = Action::kCreate;
    bool is_conditional = false;  ///< IF EXISTS or IF NOT EXISTS
    std::string_view name, new_name;
    List<Option> options;
};

}  // namespace aerolith::ast

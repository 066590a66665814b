#pragma once

#include "parser/ast/object.h"
#include "parser/ast/option.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

struct CreateTablespaceStatement : StatementOf<StatementKind::kCreateTablespace> {
    std::string_view name, directory;
    const RoleSpec* owner = nullptr;
    List<Option> options;
};

/// ALTER TABLESPACE ... SET (...) and RESET (...)
struct AlterTablespaceStatement : StatementOf<StatementKind::kAlterTablespace> {
    ObjectReference tablespace;
    bool resets = false;
    List<Option> options;
};

}  // namespace aerolith::ast

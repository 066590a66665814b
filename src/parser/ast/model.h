#pragma once

#include "parser/ast/option.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

/// CREATE MODEL
struct CreateModelStatement : StatementOf<StatementKind::kCreateModel> {
    ObjectName name;
    bool replace = false;
    bool if_not_exists = false;
    List<Option> options;  ///< A list in brackets has the type Option::Type::kName.
    const Statement* query = nullptr;
};

}  // namespace aerolith::ast

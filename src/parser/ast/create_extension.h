#pragma once

#include "parser/ast/statement.h"

namespace aerolith::ast {

struct CreateExtensionStatement : StatementOf<StatementKind::kCreateExtension> {
    std::string_view name;
    std::string_view schema, version;  ///< Empty if not specified.
    bool if_not_exists = false;
};

}  // namespace aerolith::ast

#pragma once

#include <optional>

#include "parser/ast/create_table.h"

namespace aerolith::ast {

struct CreateForeignWrapperStatement : StatementOf<StatementKind::kCreateForeignWrapper> {
    std::string_view name;
    List<Option> options;
};

struct CreateForeignServerStatement : StatementOf<StatementKind::kCreateForeignServer> {
    std::string_view name, wrapper;
    bool if_not_exists = false;
    std::optional<std::string_view> type, version;
    List<Option> options;
};

}  // namespace aerolith::ast

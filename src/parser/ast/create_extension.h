#pragma once

#include "parser/ast/object.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

struct CreateExtensionStatement : StatementOf<StatementKind::kCreateExtension> {
    std::string_view name;
    std::string_view schema, version;  ///< Empty if not specified.
    bool if_not_exists = false;
    bool cascade = false;
};

/// ALTER EXTENSION ... UPDATE, ADD or DROP.
struct AlterExtensionStatement : StatementOf<StatementKind::kAlterExtension> {
    enum class Action : std::uint8_t { kUpdate, kAdd, kDrop };

    std::string_view name;
    Action action = Action::kUpdate;
    std::string_view version;  ///< Empty if not specified.
    ObjectType object_type = ObjectType::kTable;
    ObjectReference object;
};

}  // namespace aerolith::ast

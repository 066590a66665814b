#pragma once

#include "parser/ast/object.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

struct CreateSchemaStatement : StatementOf<StatementKind::kCreateSchema> {
    std::string_view name;  ///< Empty if the schema is named after `owner`.
    const RoleSpec* owner = nullptr;
    bool if_not_exists = false;
    /// Nested CREATE TABLE, VIEW, INDEX, SEQUENCE and GRANT statements.
    List<const Statement*> elements;
};

}  // namespace aerolith::ast

#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/drop.h"

namespace aerolith {

/// Handles DROP for objects that do not exist or are built in. Fails, or with IF EXISTS sends a notice for each missing
/// object, and returns the command tag.
Result<std::string> drop_absent(const ast::DropStatement& statement,
                                ast::List<ast::ObjectReference> objects, StatementContext& context);

}  // namespace aerolith

#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/drop.h"

namespace aerolith {

/// Handles DROP for `objects` that do not exist or are built in. Fails, except that IF EXISTS turns the error for a
/// missing object into a notice. Returns the command tag.
Result<std::string> drop_absent(const ast::DropStatement& statement,
                                ast::List<ast::ObjectReference> objects, StatementContext& context);

}  // namespace aerolith

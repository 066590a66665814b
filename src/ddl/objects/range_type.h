#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/user_type.h"

namespace aerolith {

/// Executes CREATE TYPE ... AS RANGE, which also creates the multirange type, the constructors of both, and the cast
/// between them. Fails with 0A000 for a canonical function, an operator class, a linguistic collation and a domain.
Status create_range_type(const ast::CreateTypeStatement& statement, StatementContext& context);

}  // namespace aerolith

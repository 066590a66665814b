#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/create_table.h"

namespace aerolith {

/// Turns `table` into a foreign table for CREATE FOREIGN TABLE. Its columns and constraints must already be built, as
/// for any table. Fails with 0A000 for constraints other than CHECK.
Status make_foreign_table(RelationDescriptor& table, const ast::CreateTableStatement& statement,
                          StatementContext& context);

}  // namespace aerolith

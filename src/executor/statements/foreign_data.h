#pragma once

#include "executor/statements/statement_context.h"
#include "parser/ast/create_table.h"

namespace aerolith {

/// Of CREATE FOREIGN TABLE, whose columns and constraints are read as those of any table.
Status become_foreign_table(RelationDescriptor& table, const ast::CreateTableStatement& statement,
                            StatementContext& context);

}  // namespace aerolith

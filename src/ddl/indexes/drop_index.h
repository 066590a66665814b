#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/drop.h"

namespace aerolith {

/// Executes DROP INDEX. With CONCURRENTLY, waits for transactions that use the table without blocking new ones.
Status drop_indexes(const ast::DropStatement& statement, StatementContext& context);
/// Drops indexes of `table` as DROP INDEX CONCURRENTLY does, once they have been hidden from new statements.
/// REQUIRES: the transaction has no uncommitted changes.
Status drop_unread_indexes(Oid table, const std::vector<Oid>& indexes, StatementContext& context);

}  // namespace aerolith

#pragma once

#include "executor/statements/statement_context.h"
#include "parser/ast/drop.h"

namespace aerolith {

/// DROP INDEX. With CONCURRENTLY it waits for those who use the table, and nobody waits for it.
Status drop_indexes(const ast::DropStatement& statement, StatementContext& context);
/// The same for indexes of one table that no statement which begins now reads. REQUIRES: nothing is
/// left to be committed.
Status drop_unread_indexes(Oid table, const std::vector<Oid>& indexes, StatementContext& context);

}  // namespace aerolith

#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Records the rows that a table has when it becomes a ledger table. REQUIRES: no other transaction can write to it.
Status record_ledger_baseline(const RelationPtr& table, StatementContext& context);
/// Records all rows again if a change of the definition has changed any value. The change began with the command
/// `before`. Fails with 42809 if a value in an existing column of an append-only table has changed.
Status record_rewritten_rows(const RelationPtr& old, CommandId before, const RelationPtr& table,
                             StatementContext& context);

}  // namespace aerolith

#pragma once

#include <functional>

#include "executor/statements/statement_context.h"
#include "planner/bind/bound_statement.h"

namespace aerolith {

RelationLockMode lock_mode(TableAccess access);

/// The query of another statement: its tables are locked, and are as `bind` found them. `bind` is
/// called again when there was something left to lock.
Result<BoundStatement> bind_and_lock(const std::function<Result<BoundStatement>()>& bind,
                                     StatementContext& context);
/// The same for a statement that runs the query (CREATE TABLE AS, COPY): the role may do what it
/// does, and the transaction's snapshot is no older than the locks.
Result<BoundStatement> prepare_query(const std::function<Result<BoundStatement>()>& bind,
                                     StatementContext& context);

/// 40001: the transaction's snapshot would show a part of the rows of one. 55000: the query of a
/// materialized view has not been run.
Status check_readable(const std::vector<TableUse>& tables);

}  // namespace aerolith

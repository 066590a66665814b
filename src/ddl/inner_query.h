#pragma once

#include <functional>

#include "ddl/statement_context.h"
#include "planner/bind/bound_statement.h"

namespace aerolith {

/// Returns the relation lock mode that a query needs for `access`.
RelationLockMode lock_mode(TableAccess access);

/// Binds a query nested in a utility statement by calling `bind`, and locks its tables. Calls `bind` again after taking
/// new locks, because the tables' definitions may have changed during the wait.
Result<BoundStatement> bind_and_lock(const std::function<Result<BoundStatement>()>& bind,
                                     StatementContext& context);
/// Like bind_and_lock(), for a statement that also runs the query (CREATE TABLE AS, COPY). Additionally checks
/// privileges and begins the statement, so that its snapshot is no older than the locks.
Result<BoundStatement> prepare_query(const std::function<Result<BoundStatement>()>& bind,
                                     StatementContext& context);

/// Returns whether one of the tables can gain a partition or be thawed although it is locked. A plan for it is valid only if the
/// catalog has not changed until its snapshot.
bool can_change_while_locked(std::span<const TableUse> tables);

/// Checks that the tables can be read. Fails with 40001 if a table was rewritten after the transaction's snapshot,
/// which would see only some of its rows, and with 55000 if a materialized view is not populated.
Status check_readable(const std::vector<TableUse>& tables);

}  // namespace aerolith

#pragma once

#include "parser/ast/select.h"
#include "planner/logical/operators.h"

// Binds FOR UPDATE and the other locking clauses, and builds the row marks through which locks and writes locate
// stored rows.
namespace aerolith {

class BindContext;
class Scope;
struct ScopeTable;
struct SelectLevel;

/// Returns the locking clauses of `scope` that apply to the FROM item `alias`, with their OF lists removed so that they
/// can be pushed into a subquery or view.
std::vector<ast::LockingClause> locks_on(std::string_view alias, const Scope& scope);
/// Returns the error (0A000) for a locking clause in a query that also has `clause`.
Error not_lockable(const ast::LockingClause& locking, std::string_view clause);
/// Fails with 0A000 if the query locks rows but its output rows do not correspond to table rows, as with DISTINCT,
/// grouping, window functions or set-returning functions.
Status check_locking(const ast::SelectStatement& select, const SelectLevel& level);
/// Fails with 0A000 if the query's own locking clause covers a table on the nullable side of an outer join, unless a
/// condition might reduce that join to an inner join.
Status check_nullable_locks(const ast::SelectStatement& select, const SelectLevel& level);
/// Adds an operator on top of `plan` that locks rows as `scope.locking` specifies.
Status bind_locking(BindContext& context, Scope& scope, LogicalPtr& plan);
/// Returns the RowMark with which to lock or modify the rows of `entry`, and makes its scan output the rows' storage
/// key.
/// REQUIRES: `entry.scan` is set.
RowMark mark_target(BindContext& context, const ScopeTable& entry, RowLockStrength strength);
/// Refreshes the columns of `mark`, to include system columns referenced since it was created.
void complete_mark(RowMark& mark, const ScopeTable& table);
/// Returns the column of `scan` that holds each row's storage key, adding it if necessary.
ColumnId row_key_of(BindContext& context, LogicalScan& scan);

}  // namespace aerolith

#pragma once

#include "parser/ast/select.h"
#include "planner/logical/operators.h"

/// FOR UPDATE and its kin, and the marks by which locks and changes find stored rows.
namespace aerolith {

class BindContext;
class Scope;
struct ScopeTable;
struct SelectLevel;

/// The locks that a query asks for of the rows of a subquery or view in its FROM.
std::vector<ast::LockingClause> locks_on(std::string_view alias, const Scope& scope);
/// 0A000: the query has this clause, so its rows cannot be locked.
Error not_lockable(const ast::LockingClause& locking, std::string_view clause);
/// Only of rows that come out as they went in can be said which to lock.
Status check_locking(const ast::SelectStatement& select, const SelectLevel& level);
Status bind_locking(BindContext& context, Scope& scope, LogicalPtr& plan);
RowMark mark_target(BindContext& context, const ScopeTable& entry, RowLockStrength strength);
/// With the system columns that were named since the mark was made.
void complete_mark(RowMark& mark, const ScopeTable& table);
/// The scan reads it from now on.
ColumnId row_key_of(BindContext& context, LogicalScan& scan);

}  // namespace aerolith

#pragma once

#include "parser/ast/dml.h"
#include "planner/bind/bound_statement.h"

// Resolves the target table of INSERT, UPDATE, DELETE and MERGE, and adds its constraints and policies to the
// statement.
namespace aerolith {

class BindContext;
class Scope;
struct ScopeTable;

/// Looks up the target relation and records it as written. `event` is one of the event bits of TriggerDescriptor. Fails
/// for system tables (42501), and for materialized views and sequences (42809).
Result<RelationPtr> find_target(BindContext& context, const ast::RelationName& name,
                                std::uint8_t event = 0);
/// Returns the live columns of `table` with newly allocated column ids.
std::vector<ScanColumn> row_columns(BindContext& context, const RelationDescriptor& table);
/// Records the columns that `change` writes, for the INSERT and UPDATE privilege checks.
void note_written(BindContext& context, const LogicalModify& change);
/// Fails if the statement will run, `table` publishes its deletes or updates, and it has no suitable replica identity.
Status check_publishable_change(const BindContext& context, const RelationDescriptor& table,
                                bool deletes);

/// Fails like check_foreign_change() if the statement will run, and changes a foreign table. A partition that an INSERT
/// may route rows to is checked only when a row arrives.
Status check_foreign_target(const BindContext& context, const LogicalModify& change);

/// Completes a statement whose clauses are already bound by adding arbiter indexes, row locks, constraints and
/// row-level security policies. `target` is null for INSERT. `reads_target` is true if the statement reads the rows
/// that it modifies.
Status complete_change(BindContext& context, LogicalModify& change, const ScopeTable* target,
                       const ast::OnConflict* conflict, bool reads_target);

/// Returns whether a subscription generated the statement to change `table`. Such a statement ignores rules, and may
/// assign identity columns.
Result<bool> applies_replicated_changes(const BindContext& context,
                                        const RelationDescriptor& table);

}  // namespace aerolith

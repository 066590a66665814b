#pragma once

#include "ddl/statement_context.h"
#include "planner/bind/bound_statement.h"

// The authorization point: every plan passes it before it is optimized or run (docs/operations/security.md).
namespace aerolith {

/// Checks each relation access as the role recorded in it, and access to functions and schemas as the current user. The
/// result depends only on the catalog and the current user, so a plan may cache it. Fails with 42501 if a privilege is
/// missing or an object is not in the catalog, and with 0A000 for a temporary table of another session.
Status check_privileges(std::span<const RelationAccess> relations,
                        std::span<const ObjectAccess> objects, CatalogView& context);

/// Checks that `reader` may read old versions of the tables. Views and SECURITY DEFINER functions confer no privileges
/// here, and no row-level security policy may apply to the reader. Fails with 42501.
Status check_history_access(std::span<const RelationAccess> relations, Oid reader,
                            CatalogView& context);
/// Runs check_history_access() for each role that selected `snapshot` with AS OF SYSTEM TIME in this transaction.
Status check_snapshot_access(std::span<const RelationAccess> relations, Timestamp snapshot,
                             StatementContext& context);

/// Runs all access checks for a statement that executes once, at its transaction's snapshot, and audits it.
Status check_access(const BoundStatement& statement, StatementContext& context);

/// Fails with 42501 if a mask applies to a table of an incremental view's `query`: the view's state could not follow the
/// changes of masks and role memberships. Fails with 0A000 if the maintenance could pass a security barrier.
Status check_incremental_sources(const BoundStatement& query, CatalogView& context);

}  // namespace aerolith

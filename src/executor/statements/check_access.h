#pragma once

#include "executor/statements/statement_context.h"
#include "planner/bind/bound_statement.h"

/// The authorization point: every plan passes it before it is optimized or run (docs/operations/security.md).
namespace aerolith {

/// Checks each relation as the role that it carries, and functions and schemas as the current user.
/// The result depends only on the catalog and the current user, so a plan may cache it.
/// Fails with 42501, also for an object that the catalog does not have, and with 0A000 for a
/// temporary table of another session.
Status check_privileges(std::span<const RelationAccess> relations,
                        std::span<const ObjectAccess> objects, CatalogView& context);

/// Checks that `reader` may read old versions of the tables. Views and SECURITY DEFINER functions
/// lend no privileges here, and no policy may apply to the reader. Fails with 42501.
Status check_history_access(std::span<const RelationAccess> relations, Oid reader,
                            CatalogView& context);
/// The same for each role that chose `snapshot` with AS OF SYSTEM TIME in this transaction.
Status check_snapshot_access(std::span<const RelationAccess> relations, Timestamp snapshot,
                             StatementContext& context);

/// All checks for a statement that runs once, at the snapshot of its transaction.
Status check_access(const BoundStatement& statement, StatementContext& context);

}  // namespace aerolith

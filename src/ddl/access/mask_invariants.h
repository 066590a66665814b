#pragma once

#include "ddl/statement_context.h"

// Keeps DDL from revealing masked values as a side effect.
namespace aerolith {

/// Checks the table hierarchies of the objects that a statement has `changed` since the catalog `before`. Fails with
/// 42P17 if a masked column now determines the placement of rows, and with 2BP01 if a column has lost a mask that it
/// derived from another column.
Status check_mask_invariants(std::span<const Oid> changed, const Catalog& before,
                             StatementContext& context);

/// Replaces the value of the mask `policy` of `table` by NULL, so that it depends only on its column. Locks the table.
Status reset_mask_to_null(Oid table, Oid policy, StatementContext& context);

/// Copies into `table`, which is losing a parent, the masks of the tables that will no longer be its ancestors.
/// REQUIRES: the catalog still has the table with that parent.
Status keep_inherited_masks(RelationDescriptor& table, StatementContext& context);

}  // namespace aerolith

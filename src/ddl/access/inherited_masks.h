#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Copies into `table`, which is losing a parent, the masks of the tables that will no longer be its ancestors.
/// REQUIRES: the catalog still has the table with that parent.
Status keep_inherited_masks(RelationDescriptor& table, StatementContext& context);

}  // namespace aerolith

#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Keeps values masked and audited after a statement has `changed` tables since the catalog `before`:
///  - A table that has lost an ancestor gets a copy of the ancestor's grants to the audit roles.
///  - The former ancestors of a table with masks lose the statistics of their masked columns.
/// Fails with 2BP01 if a column is no longer audited because it has lost its generation expression, or the column from
/// which it inherited.
Status protect_separated_values(std::span<const Oid> changed, const Catalog& before,
                                StatementContext& context);

}  // namespace aerolith

#pragma once

#include <string>

#include "ddl/statement_context.h"

namespace aerolith {

/// Returns "table.column" for a column that stores values of `type`, directly or nested in another type. Returns an
/// empty string if there is none.
std::string column_storing(Oid type, const Catalog& catalog);

/// Like column_storing(), but ignores columns that widen_stored_values() can rewrite.
std::string column_blocking_widening(Oid type, const Catalog& catalog);
/// Rewrites the stored values of the composite type `type` after fields were appended to it, setting the new fields to
/// NULL. `had` lists the former fields, and `added` is the number of new ones.
Status widen_stored_values(Oid type, std::span<const ColumnDescriptor> had, std::size_t added,
                           StatementContext& context);

}  // namespace aerolith

#pragma once

#include <string>

#include "ddl/statement_context.h"

namespace aerolith {

/// Returns "table.column" for a column that stores values of `type`, directly or nested in another type. Returns an
/// empty string if there is none.
std::string column_storing(Oid type, const Catalog& catalog);

/// Like column_storing(), but ignores the columns that reshape_stored_values() can rewrite.
std::string column_blocking_reshape(Oid type, const Catalog& catalog);
/// Rewrites the tables that store values of the row type `type`, whose fields have changed from `before` to `after` in
/// the catalog. Removes the dropped fields from the values, and sets the added ones to NULL.
Status reshape_stored_values(Oid type, std::span<const ColumnDescriptor> before,
                             std::span<const ColumnDescriptor> after, StatementContext& context);
/// Removes from all tables the statistics of expressions that have values of the row type `type`, whose fields change.
Status drop_row_type_statistics(Oid type, StatementContext& context);

}  // namespace aerolith

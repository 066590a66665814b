#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Returns RelationDescriptor::access_method for `USING name`. An empty name stands for default_table_access_method.
/// Fails with 42704 if the method does not exist, and with 55000 if it is for indexes.
Result<Oid> table_access_method(std::string_view name, StatementContext& context);

/// Validates a value of default_table_access_method. Fails with 22023 or 55000.
Status check_default_access_method(std::string_view name, StatementContext& context);

/// Returns the error for a name that is not that of an index access method: 42704 or 55000.
Error unusable_index_method(std::string_view name, const Catalog& catalog);

}  // namespace aerolith

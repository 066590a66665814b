#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Returns the function that the table's option conflict_function names, or kInvalidOid. The option stores a name,
/// because the function takes the table's row type and so is created and restored after the table.
Oid conflict_function_of(const RelationDescriptor& table, const Catalog& catalog);

/// Calls `rename`, which renames or moves a function or a schema, and updates the options that had the old name.
Status rename_with_conflict_functions(const std::function<Status()>& rename,
                                      StatementContext& context);

}  // namespace aerolith

#pragma once

#include <string>

#include "executor/statements/statement_context.h"

namespace aerolith {

/// A column whose stored rows have values of a type, alone or as parts: "table.column"; empty: none.
std::string column_storing(Oid type, const Catalog& catalog);

/// The same, but for columns that widen_stored_values() can rewrite.
std::string column_beyond_widening(Oid type, const Catalog& catalog);
/// A row type has got `added` fields behind those that it had: they become NULL in stored values.
Status widen_stored_values(Oid type, std::span<const ColumnDescriptor> had, std::size_t added,
                           StatementContext& context);

}  // namespace aerolith

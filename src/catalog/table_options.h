#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Returns the WITH (...) options, as "name=value", that would recreate the table. Omits the expiration expression,
/// which print_table_options() adds.
std::vector<std::string> table_options(const RelationDescriptor& table, const Catalog& catalog);

}  // namespace aerolith

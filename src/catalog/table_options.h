#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// WITH (...) as it would make the table again: "name=value". Lacks the expiration expression, which
/// print_table_options() adds.
std::vector<std::string> table_options(const RelationDescriptor& table, const Catalog& catalog);

}  // namespace aerolith

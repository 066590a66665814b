#pragma once

#include <string>
#include <vector>

#include "catalog/descriptors.h"

namespace aerolith {

/// Appends the name of an index's next column. A name that is taken gets a number: a, a1, a2.
void add_attribute_name(IndexDescriptor& index, std::string_view name);

/// Returns the names of the index's key columns and included columns, as pg_attribute shows them.
std::vector<std::string> index_attribute_names(const IndexDescriptor& index,
                                               const RelationDescriptor& table);

}  // namespace aerolith

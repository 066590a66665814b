#pragma once

#include <string>
#include <vector>

#include "catalog/descriptors.h"

namespace aerolith {

/// Appends `name` to `index.attribute_names`. A duplicate name gets a numeric suffix: a, a1, a2.
void add_attribute_name(IndexDescriptor& index, std::string_view name);

/// Returns the names of the index's key columns and included columns, as pg_attribute shows them.
std::vector<std::string> index_attribute_names(const IndexDescriptor& index,
                                               const RelationDescriptor& table);

}  // namespace aerolith

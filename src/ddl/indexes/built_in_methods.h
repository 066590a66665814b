#pragma once

#include "catalog/index_methods.h"

namespace aerolith {

/// Returns the access methods of PostgreSQL and of the built-in extensions, with btree first.
std::vector<IndexMethod> built_in_index_methods();

/// Implement IndexKind::accept_column.
Status accept_ordered_column(IndexColumn& part, const IndexDescriptor& index, std::string_view name,
                             StatementContext& context);
Status accept_inverted_column(IndexColumn& part, const IndexDescriptor& index,
                              std::string_view name, StatementContext& context);

}  // namespace aerolith

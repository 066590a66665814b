#pragma once

#include <span>
#include <string>

#include "ddl/statement_context.h"
#include "parser/ast/create_index.h"

// Generates the names of indexes and of their columns, as PostgreSQL does.
namespace aerolith {

/// Returns the element's part of a generated index name: its column or function name, or "expr".
std::string index_part_name(const ast::IndexElement& element);

/// Returns the last part of a generated index name, such as "pkey" or "idx". `table` has the index's constraint.
std::string_view index_name_suffix(const IndexDescriptor& index, const RelationDescriptor& table);

/// Gives `indexes` of `table` the names that PostgreSQL gives them when it recreates them for a new column type. Their
/// columns take the current names. An index that belongs to a partitioned index gets a generated name, as does its
/// constraint. Reserves the new names; the caller stores `table`.
Status regenerate_index_names(std::span<IndexDescriptor* const> indexes, RelationDescriptor& table,
                              StatementContext& context);

}  // namespace aerolith

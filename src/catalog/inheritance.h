#pragma once

#include "catalog/catalog.h"

/// Tables that inherit (PostgreSQL manual, 5.10; docs/inheritance.md).
namespace aerolith {

/// Its children, theirs and so on, each once, generation by generation.
std::vector<RelationPtr> descendants_of(Oid table, const Catalog& catalog);
/// The longest way up to a table without parents, in steps.
std::size_t generation_of(const RelationDescriptor& table, const Catalog& catalog);
/// From how many parents the table has a column or a check: attinhcount, coninhcount.
std::int32_t inherited_count(const RelationDescriptor& table, const ColumnDescriptor& column,
                             const Catalog& catalog);
std::int32_t inherited_count(const RelationDescriptor& table,
                             const ConstraintDescriptor& constraint, const Catalog& catalog);

}  // namespace aerolith

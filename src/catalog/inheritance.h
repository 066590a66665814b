#pragma once

#include "catalog/catalog.h"

/// Tables that inherit (PostgreSQL manual, 5.10; docs/guides/inheritance.md).
namespace aerolith {

/// What becomes of a partition that is being detached concurrently.
enum class Detaching : std::uint8_t {
    kIncluded,    ///< definitions: it follows its parent to the end
    kBySnapshot,  ///< queries: REPEATABLE READ has it if it began before
    kLeftOut,
};
bool is_included(const RelationDescriptor& child, Detaching detaching);

/// Its children, theirs and so on, each once, generation by generation.
std::vector<RelationPtr> descendants_of(Oid table, const Catalog& catalog,
                                        Detaching detaching = Detaching::kIncluded);
/// The longest way up to a table without parents, in steps.
std::size_t generation_of(const RelationDescriptor& table, const Catalog& catalog);
/// From how many parents the table has a column or a check: attinhcount, coninhcount.
std::int32_t inherited_count(const RelationDescriptor& table, const ColumnDescriptor& column,
                             const Catalog& catalog);
std::int32_t inherited_count(const RelationDescriptor& table,
                             const ConstraintDescriptor& constraint, const Catalog& catalog);

}  // namespace aerolith

#pragma once

#include "catalog/catalog.h"

// Table inheritance (PostgreSQL manual, 5.10; docs/guides/inheritance.md).
namespace aerolith {

/// How to treat a partition that is being detached concurrently.
enum class DetachPolicy : std::uint8_t {
    kIncluded,    ///< For DDL: the partition is included until the detach completes.
    kBySnapshot,  ///< for queries: included if the REPEATABLE READ snapshot predates the detach
    kLeftOut,
};
bool is_included(const RelationDescriptor& child, DetachPolicy detaching);

/// Returns all direct and indirect children of `table`, each once, in breadth-first order.
std::vector<RelationPtr> descendants_of(Oid table, const Catalog& catalog,
                                        DetachPolicy detaching = DetachPolicy::kIncluded);
/// Returns all direct and indirect parents of `table`, each once, in breadth-first order.
std::vector<RelationPtr> all_ancestors(const RelationDescriptor& table, const Catalog& catalog);
/// Returns the inheritance depth: the length of the longest path to a table without parents.
std::size_t inheritance_depth(const RelationDescriptor& table, const Catalog& catalog);
/// Returns the number of parents from which `table` inherits the column (attinhcount).
std::int32_t inherited_count(const RelationDescriptor& table, const ColumnDescriptor& column,
                             const Catalog& catalog);
/// Returns the number of parents from which `table` inherits the constraint (coninhcount).
std::int32_t inherited_count(const RelationDescriptor& table,
                             const ConstraintDescriptor& constraint, const Catalog& catalog);

/// Returns the constraint of `other` that inheritance matches with a constraint of `table`, or null: a NOT NULL constraint
/// on the column of the same name, or another constraint of the same name and kind.
const ConstraintDescriptor* find_counterpart(const ConstraintDescriptor& constraint,
                                             const RelationDescriptor& table,
                                             const RelationDescriptor& other);

}  // namespace aerolith

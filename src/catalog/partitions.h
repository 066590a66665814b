#pragma once

#include "catalog/catalog.h"

/// Partitioned tables (PostgreSQL manual, 5.11; docs/guides/partitions.md).
namespace aerolith {

/// The table, the one that it is a partition of, and so on.
std::vector<RelationPtr> partition_ancestors(RelationPtr table, const Catalog& catalog);
/// Whether it is the table or a partition of it, at whatever level.
bool is_part_of(const RelationDescriptor& part, Oid table, const Catalog& catalog);
/// Null: the table has none.
RelationPtr default_partition(const RelationDescriptor& table, const Catalog& catalog);
/// The index of a partition that stands for one of its parent; null: none.
const IndexDescriptor* partition_of_index(const RelationDescriptor& partition, Oid index);
/// What errors call a foreign key of `table` to a partitioned table, for one of the partitions there.
/// PostgreSQL has a constraint for each, and numbers them: t_a_fkey1, t_a_fkey2 ...
std::string name_at_partition(const ConstraintDescriptor& key, const RelationDescriptor& table,
                              Oid partition, const Catalog& catalog);

/// "(1, MAXVALUE)"
std::string values_text(const std::vector<BoundValue>& values, const PartitionKey& key);
/// FOR VALUES ... or DEFAULT, as it would make the partition again.
std::string bound_text(const RelationDescriptor& partition, const Catalog& catalog);

}  // namespace aerolith

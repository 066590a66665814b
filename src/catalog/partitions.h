#pragma once

#include "catalog/catalog.h"
#include "types/format_settings.h"

// Partitioned tables (PostgreSQL manual, 5.11; docs/guides/partitions.md).
namespace aerolith {

/// Returns `table` followed by its parent, its grandparent and so on up to the root partitioned table.
std::vector<RelationPtr> partition_ancestors(RelationPtr table, const Catalog& catalog);
/// Returns whether `part` is `table` or a direct or indirect partition of it.
bool is_part_of(const RelationDescriptor& part, Oid table, const Catalog& catalog);
/// Returns the default partition of `table`, or null if it has none.
RelationPtr default_partition(const RelationDescriptor& table, const Catalog& catalog);
/// Returns the index of `partition` that is attached to the parent's index `index`, or null if there is none.
const IndexDescriptor* partition_of_index(const RelationDescriptor& partition, Oid index);
/// Returns the name that error messages use for the foreign key `key` of `table` at one partition of the referenced
/// table. PostgreSQL creates a constraint per referenced partition and numbers them: t_a_fkey_1, t_a_fkey_2, ...
std::string name_at_partition(const ConstraintDescriptor& key, const RelationDescriptor& table,
                              Oid partition, const Catalog& catalog);

/// Formats partition bound values as SQL, for example "(1, MAXVALUE)".
std::string values_text(const std::vector<BoundValue>& values, const PartitionKey& key,
                        const FormatSettings& format);
/// Returns the partition's bound as SQL: "FOR VALUES ..." or "DEFAULT". Values of OID alias types are printed as names
/// only if `format` belongs to a session.
std::string bound_text(const RelationDescriptor& partition, const Catalog& catalog,
                       const FormatSettings& format);

}  // namespace aerolith

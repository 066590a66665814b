#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/create_table.h"

// Validation of partitioned tables, and propagation of their indexes, foreign keys and triggers to partitions.
namespace aerolith {

inline constexpr const char* kFinalizeHint =
    "Use ALTER TABLE ... DETACH PARTITION ... FINALIZE to complete the pending detach operation.";

/// Sets the table's partition key from a PARTITION BY clause. REQUIRES: the table already has its columns.
Status set_partition_key(RelationDescriptor& table, const ast::PartitionBy& syntax,
                         StatementContext& context);
/// Rejects indexes and constraints of a partitioned table that cannot be enforced in each partition separately.
/// Succeeds for other tables.
Status check_partitioned(const RelationDescriptor& table, const Catalog& catalog);
/// Returns true if the table's partition key contains `column` or an expression that reads it.
Result<bool> is_in_partition_key(const RelationDescriptor& table, std::int16_t column,
                                 StatementContext& context);
/// Fails with 42809 unless both tables are temporary or both are permanent. `verb` is "create" or "attach" and is used
/// in the message.
Status check_same_persistence(const RelationDescriptor& partition, const RelationDescriptor& parent,
                              std::string_view verb);

/// Returns true if the partition's index `own` is equivalent to the parent's `index` and can be attached to it.
Result<bool> index_matches(const IndexDescriptor& own, const RelationDescriptor& partition,
                           const IndexDescriptor& index, const RelationDescriptor& parent,
                           CatalogView& session);
/// Attaches the partition's index `own` to the parent's `index`. If they back constraints, attaches the constraints
/// too.
void attach_index(IndexDescriptor& own, RelationDescriptor& partition,
                  const IndexDescriptor& index);
/// Propagates the parent's indexes, foreign keys and row triggers to `partition`. Attaches an equivalent one if
/// the partition has it, and adds a copy otherwise. The caller must build the new indexes and validate the new foreign
/// keys. Only a table that `is_joining` the parent receives its invalid indexes, which were created with ONLY.
Status inherit_partition_objects(RelationDescriptor& partition, bool is_joining,
                                 StatementContext& context);

}  // namespace aerolith

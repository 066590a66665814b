#pragma once

#include "executor/statements/statement_context.h"
#include "parser/ast/create_table.h"

/// What a partitioned table asks of its own definition, and gives to its partitions.
namespace aerolith {

inline constexpr const char* kFinalizeHint =
    "Use ALTER TABLE ... DETACH PARTITION ... FINALIZE to complete the pending detach operation.";

/// PARTITION BY. REQUIRES: the table has its columns.
Status set_partition_key(RelationDescriptor& table, const ast::PartitionBy& syntax,
                         StatementContext& context);
/// Refuses keys and constraints that cannot be kept partition by partition.
Status check_partitioned(const RelationDescriptor& table);
/// Whether the table's partition key is made of the column, or computed from it.
Result<bool> is_in_partition_key(const RelationDescriptor& table, std::int16_t column,
                                 StatementContext& context);
/// 42809 unless both are temporary or neither is. `verb`: "create", "attach".
Status check_same_persistence(const RelationDescriptor& partition, const RelationDescriptor& parent,
                              std::string_view verb);

/// Whether an index of a partition can stand for that of its parent.
Result<bool> index_matches(const IndexDescriptor& own, const RelationDescriptor& partition,
                           const IndexDescriptor& index, const RelationDescriptor& parent,
                           CatalogView& session);
/// It does from now on, and its constraint for the other's.
void attach_index(IndexDescriptor& own, RelationDescriptor& partition,
                  const IndexDescriptor& index);
/// Gives a partition the valid indexes, the foreign keys and the row triggers of its parent: those
/// that it has like them, else copies. Building and checking these is left to the caller.
Status take_parts(RelationDescriptor& partition, StatementContext& context);

}  // namespace aerolith

#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/create_table.h"

namespace aerolith {

/// Evaluates and validates the FOR VALUES clause of a new partition of `parent`, and locks the default partition. Fails
/// with 42P17 if the bound overlaps another partition, and with 23514 if the default partition has rows within the
/// bound.
Result<PartitionBound> validate_partition_bound(const ast::PartitionBound& syntax,
                                                std::string_view name,
                                                const RelationDescriptor& parent,
                                                StatementContext& context);

/// Like the other overload, for a bound that was stored for a partition key with the same strategy and types.
Result<PartitionBound> validate_partition_bound(PartitionBound bound, std::string_view name,
                                                const RelationDescriptor& parent,
                                                StatementContext& context);

/// Returns `partition` or one of its own partitions that has a row which violates its partition constraint, or nullptr
/// if there is no such row. The catalog need not list `partition` under its parent yet.
Result<RelationPtr> find_row_outside_bound(const RelationDescriptor& partition,
                                           StatementContext& context);

}  // namespace aerolith

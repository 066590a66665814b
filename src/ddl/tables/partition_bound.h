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

/// Returns `table` or one of its partitions that has a row satisfying the SQL `condition`, or nullptr if there is no
/// such row.
Result<RelationPtr> find_row_where(const RelationDescriptor& table, const std::string& condition,
                                   StatementContext& context);

}  // namespace aerolith

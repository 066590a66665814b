#pragma once

#include "executor/statements/statement_context.h"
#include "parser/ast/create_table.h"

namespace aerolith {

/// FOR VALUES of a table that is to be a partition of `parent`. Fails when the bound overlaps
/// another partition's (42P17), or the default partition, which it locks, has rows within it (23514).
Result<PartitionBound> admit_bound(const ast::PartitionBound& syntax, std::string_view name,
                                   const RelationDescriptor& parent, StatementContext& context);

/// The table, or a partition of it, that has a row of which the SQL is true; null: none has.
Result<RelationPtr> find_row_where(const RelationDescriptor& table, const std::string& condition,
                                   StatementContext& context);

}  // namespace aerolith

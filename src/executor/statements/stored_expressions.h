#pragma once

#include "executor/statements/statement_context.h"
#include "planner/bind/stored/define.h"
#include "planner/deparse/print_tree.h"

/// What DDL statements do with stored trees (catalog/bound_tree.h), apart from defining them.
namespace aerolith {

/// Returns options for SQL that the server parses again: user-defined objects are qualified, and
/// constants have the standard formats.
PrintOptions portable_sql(CatalogView& session);

/// Returns whether two expressions, each of its own table, mean the same for columns of the same
/// names. Either tree may be null.
Result<bool> same_expression(const StoredTree& one, const RelationDescriptor& table_of_one,
                             const StoredTree& other, const RelationDescriptor& table_of_other,
                             CatalogView& session);

/// Binds the columns' defaults, and the checks and indexes that read them, for their new types.
/// `before` has the old types and `table` the new ones. Fails if one of them is no longer valid.
Status rebind_for_new_types(const RelationDescriptor& before, RelationDescriptor& table,
                            std::span<const std::int16_t> columns, CatalogView& session);

/// Fails with 0A000 if a view, rule, policy, trigger, routine or other stored expression that
/// rebind_for_new_types() does not cover uses this column of a table or composite type.
Status check_type_may_change(ObjectUse column, std::string_view name, StatementContext& context);

/// Returns the indexes whose expressions or predicate read the column.
std::vector<Oid> indexes_reading(const RelationDescriptor& table, std::int16_t column);
/// Returns the names of the generated columns that are computed from the column.
std::vector<std::string> generated_from(const RelationDescriptor& table, std::int16_t column);

}  // namespace aerolith

#pragma once

#include "ddl/statement_context.h"
#include "planner/bind/stored/define.h"
#include "planner/deparse/print_tree.h"

// Comparison, rebinding and dependency checks of stored expression trees (catalog/bound_tree.h), for DDL statements.
namespace aerolith {

/// Returns the options for printing SQL that the server will parse again: names of user-defined objects are
/// schema-qualified, and constants use the standard formats.
PrintOptions portable_sql(CatalogView& session);

/// Returns true if two expressions of different tables are equivalent when columns are matched by name. Either tree may
/// be null.
Result<bool> same_expression(const StoredTree& one, const RelationDescriptor& table_of_one,
                             const StoredTree& other, const RelationDescriptor& table_of_other,
                             CatalogView& session);

/// Rebinds the defaults of `columns`, and the CHECK constraints and indexes that read them, after a type change.
/// `before` has the old types and `table` the new ones. Fails if an expression is no longer valid. Also rebinds
/// and stores the table's statistics objects.
Status rebind_for_new_types(const RelationDescriptor& before, RelationDescriptor& table,
                            std::span<const std::int16_t> columns, StatementContext& session);

/// Fails with 0A000 if a view, rule, policy, trigger, routine or other stored expression that
/// rebind_for_new_types() does not cover uses this column of a table or composite type.
Status check_type_may_change(ObjectUse column, std::string_view name, StatementContext& context);

/// Returns the indexes whose expressions or predicate read the column.
std::vector<Oid> indexes_reading(const RelationDescriptor& table, std::int16_t column);
/// Returns the names of the generated columns that are computed from the column.
std::vector<std::string> generated_from(const RelationDescriptor& table, std::int16_t column);

}  // namespace aerolith

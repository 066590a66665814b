#pragma once

#include "catalog/system_columns.h"
#include "planner/bind/stored/stored_trees.h"

// System columns in policies, in rules and in the WHEN conditions of triggers.
namespace aerolith {

/// Returns the id of a system column beside the columns of numbered_row(), before the offset is added.
constexpr ColumnId row_system_id(const SystemColumn& column) {
    return kNewRowOffset - static_cast<ColumnId>(-column.number);
}

/// Returns the system column that `id` denotes in OLD or NEW, or null.
constexpr const SystemColumn* row_system_column(ColumnId id) {
    for (const SystemColumn& column : kSystemColumns)
        if (id % kNewRowOffset == row_system_id(column)) return &column;
    return nullptr;
}

/// Returns the key of BoundTree::objects that records a reference to `column`. No Symbols::Kind has its first letter.
inline std::string system_column_symbol(const SystemColumn& column) {
    return "s" + std::string(column.name);
}

/// Returns whether `tree`, which may be null, references this system column of its own table.
inline bool reads_system_column(const BoundTree* tree, const SystemColumn& column) {
    return tree && tree->objects.contains(system_column_symbol(column));
}

/// Returns whether `tree`, which may be null, references a system column of its own table other than tableoid.
inline bool reads_row_version(const BoundTree* tree) {
    return std::ranges::any_of(kSystemColumns, [&](const SystemColumn& column) {
        return column.number != kTableOidColumn && reads_system_column(tree, column);
    });
}

/// Returns the name in Scope::visible of a system column that needs a qualifier. No identifier equals it.
inline std::string qualified_only_name(std::string_view column) {
    return '\0' + std::string(column);
}

}  // namespace aerolith

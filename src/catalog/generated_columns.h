#pragma once

#include <algorithm>

#include "catalog/descriptors.h"

namespace aerolith {

/// Returns whether `column` is a virtual generated column. Rows hold NULL in its place, and the binder replaces each
/// reference to it with its expression.
inline bool is_virtual_column(const ColumnDescriptor& column) {
    return column.generated == 'v';
}

inline bool has_virtual_columns(const RelationDescriptor& table) {
    return std::ranges::any_of(table.columns, is_virtual_column);
}

/// Returns VIRTUAL or STORED. REQUIRES: the column is generated.
inline std::string_view generation_keyword(const ColumnDescriptor& column) {
    return is_virtual_column(column) ? "VIRTUAL" : "STORED";
}

}  // namespace aerolith

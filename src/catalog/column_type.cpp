#include "catalog/column_type.h"

#include "types/type_info.h"

namespace aerolith {

Status check_column_type(std::string_view column, Type type) {
    const TypeInfo* info = find_type(type.oid);
    if (!info || info->kind != 'p') return {};
    return error(SqlState::kInvalidTableDefinition, "column \"{}\" has pseudo-type {}", column,
                 format_type(type));
}

}  // namespace aerolith

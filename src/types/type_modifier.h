#pragma once

#include "types/type_info.h"

namespace aerolith {

/// Adds the modifier of `type` to `name`, the printed name of a user-defined type or of its array type:
/// "public.vector[]" becomes "public.vector(3)[]".
inline std::string with_type_modifier(std::string name, Type type) {
    const TypeInfo* info = type.typmod >= 0 ? find_type(type.oid) : nullptr;
    if (info && info->is_array()) info = find_type(info->element);
    if (info && info->kind == 'b' && info->print_typmod)
        name.insert(name.size() - (name.ends_with("[]") ? 2 : 0), info->print_typmod(type.typmod));
    return name;
}

}  // namespace aerolith

#pragma once

#include <cstdint>
#include <string_view>

#include "types/type.h"

namespace aerolith {

/// A system column, such as ctid or xmin, which every table has. `number` is its pg_attribute.attnum.
struct SystemColumn {
    std::int16_t number;
    std::string_view name;
    Oid type;
};
inline constexpr std::int16_t kCtidColumn = -1, kXminColumn = -2, kXmaxColumn = -4,
                              kTableOidColumn = -6;
inline constexpr SystemColumn kSystemColumns[] = {
    {kCtidColumn, "ctid", type_oid::kTid}, {kXminColumn, "xmin", type_oid::kXid},
    {-3, "cmin", type_oid::kCid},          {kXmaxColumn, "xmax", type_oid::kXid},
    {-5, "cmax", type_oid::kCid},          {kTableOidColumn, "tableoid", type_oid::kOid},
};

/// Returns the system column with this name, or null if there is none.
constexpr const SystemColumn* find_system_column(std::string_view name) {
    for (const SystemColumn& column : kSystemColumns) {
        if (column.name == name) return &column;
    }
    return nullptr;
}
/// Returns the system column with this attnum. REQUIRES: `number` is between -6 and -1.
constexpr const SystemColumn& system_column(std::int16_t number) {
    return kSystemColumns[-number - 1];
}

}  // namespace aerolith

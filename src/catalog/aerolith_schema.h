#pragma once

#include <string_view>

namespace aerolith {

/// The name under which pg_namespace lists the schema `aerolith`. Tools treat names that start with pg_ as system
/// schemas. Rails would dump any other schema into schema.rb and then fail to recreate it.
inline constexpr std::string_view kListedAerolithSchema = "pg_aerolith";

/// The catalog lists the view aerolith.x as pg_catalog.aerolith_x, and both names work. Many tools treat every relation
/// outside pg_catalog and information_schema as the user's, and would try to copy, compare or drop it.
inline constexpr std::string_view kListedViewPrefix = "aerolith_";

/// Maps "pg_aerolith" to "aerolith", so that both names work. Returns other names unchanged.
constexpr std::string_view stored_schema_name(std::string_view name) {
    return name == kListedAerolithSchema ? "aerolith" : name;
}

}  // namespace aerolith

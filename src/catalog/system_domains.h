#pragma once

#include <span>

#include "catalog/type_descriptor.h"

namespace aerolith {

/// The domains of information_schema. Every catalog has them; they are not stored, and never change.
std::span<const TypeDescriptor> system_domains();
inline bool is_system_domain(Oid type) {
    return type >= kFirstCatalogType && type < kFirstUserOid;
}
/// The one that a column of information_schema with such values is declared of; else the type itself.
Type system_domain_over(Type type);

}  // namespace aerolith

#pragma once

#include <span>

#include "catalog/type_descriptor.h"

namespace aerolith {

/// Returns the domains of information_schema. Every catalog has them; they are not stored and never change.
std::span<const TypeDescriptor> system_domains();
inline bool is_system_domain(Oid type) {
    return type >= kFirstCatalogType && type < kFirstUserOid;
}
/// Returns the information_schema domain whose base type is `type`, or `type` itself if there is none.
Type system_domain_over(Type type);

}  // namespace aerolith

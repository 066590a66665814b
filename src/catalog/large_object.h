#pragma once

#include <optional>
#include <string>

#include "catalog/acl.h"

namespace aerolith {

/// The metadata of a large object. There can be millions, so they are read individually and are not part of the
/// Catalog.
struct LargeObjectDescriptor {
    Oid oid = kInvalidOid;
    Oid owner = kInvalidOid;
    std::optional<Acl> acl;
    std::string comment;
};

/// The OID of pg_largeobject. Other catalogs use it as the class of a large object, even for data in
/// pg_largeobject_metadata.
inline constexpr Oid kLargeObjectClass = 2613;

}  // namespace aerolith

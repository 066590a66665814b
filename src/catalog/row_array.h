#pragma once

#include "catalog/descriptors.h"

namespace aerolith {

/// The type of arrays of a relation's rows. Its OID is the one before the row type's where these two
/// were taken before the relation's. Older relations lend it their own, and columns are stored with that.
inline Oid row_array_of(const RelationDescriptor& relation) {
    const bool has_own = relation.row_type != kInvalidOid && relation.row_type < relation.oid;
    return has_own ? relation.row_type - 1 : relation.row_array();
}

}  // namespace aerolith

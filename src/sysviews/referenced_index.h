#pragma once

#include "catalog/descriptors.h"

namespace aerolith {

/// Returns the OID of the unique index that a foreign key depends on, or kInvalidOid if it no longer exists.
Oid referenced_index(const RelationDescriptor& referenced, const ConstraintDescriptor& constraint);

}  // namespace aerolith

#pragma once

#include "catalog/acl.h"

// The MAINTAIN privilege of PostgreSQL 17, which allows VACUUM, ANALYZE, CLUSTER, REINDEX, REFRESH MATERIALIZED VIEW
// and LOCK TABLE. It is not part of all_privileges(), so that access lists look as in PostgreSQL 15 until it is granted
// by name. A table's owner always has it.
namespace aerolith {

namespace privilege {
inline constexpr Privileges kMaintain = 1 << 14;
}

/// The predefined role pg_maintain, which has the privilege on every table.
inline constexpr Oid kMaintainRole = 6337;

/// Returns the privileges that can be granted on objects of `kind`.
inline Privileges valid_privileges(AclKind kind) {
    return all_privileges(kind) | (kind == AclKind::kTable ? privilege::kMaintain : Privileges{0});
}

}  // namespace aerolith

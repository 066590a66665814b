#pragma once

#include "common/oid.h"

namespace aerolith {

/// The OID of aerolith.lock_catalog_row(catalog, object, strength, wait), which only the binder calls. The last two
/// arguments are the fields of an ast::LockingClause. Returns false if the object was dropped or its lock was skipped.
inline constexpr Oid kLockCatalogRowFunction = 15550;

}  // namespace aerolith

#pragma once

#include "planner/bind/query/locking.h"

namespace aerolith {

/// Adds operators on top of `plan` that lock the rows of the system catalogs in `scope`, as `scope.locking` specifies.
/// Only the catalogs of kLockableCatalogs are locked.
void bind_catalog_locking(BindContext& context, const Scope& scope, LogicalPtr& plan);

}  // namespace aerolith

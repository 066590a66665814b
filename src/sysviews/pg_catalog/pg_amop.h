#pragma once

#include "sysviews/pg_catalog/dependency_rows.h"

namespace aerolith {

/// Emits the dependencies of the rows of pg_amop and pg_amproc that belong to user-defined operator families.
Status add_family_members(DependencyRows& rows);

}  // namespace aerolith

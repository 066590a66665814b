#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Returns the table cron.job of `database`, or null if pg_cron is not installed there. Fails with 42501 unless
/// superusers own the schema and all its tables, because an owner could schedule jobs for any role.
Result<RelationPtr> find_cron_jobs(const Catalog& catalog, Oid database);

}  // namespace aerolith

#pragma once

#include "features/support/internal_session.h"

namespace aerolith {

/// Returns the table cron.job of `database`, or null if pg_cron is not installed there. Fails with 42501 unless
/// superusers own the schema and all its tables, because an owner could schedule jobs for any role.
Result<RelationPtr> find_cron_jobs(const Catalog& catalog, Oid database);

/// Like query_as_superuser(). Fails with 55000 if pg_cron is not installed, and as find_cron_jobs() does.
Result<QueryResult> query_cron_tables(Instance& instance, Oid database, std::string_view sql,
                                      bool waits);

}  // namespace aerolith

#pragma once

#include "catalog/catalog.h"
#include "session/instance.h"

// Sessions without a network connection, for pg_cron's jobs and for its own statements.
namespace aerolith {

/// The result of the last statement of a query string.
struct CronResult {
    std::string tag;
    std::optional<std::uint64_t> row_count;  ///< nullopt unless the statement returns rows
    std::vector<std::vector<Value>> rows;    ///< empty unless the caller requested them
};

/// Runs `work` on a fiber of the worker pool, and blocks the calling thread until it returns. The functions below must
/// be called on a fiber.
Status run_on_cron_fiber(Instance& instance, const std::function<Status()>& work);

/// Runs `sql` as a client's Query message. COPY from or to the client fails.
Result<CronResult> run_cron_query(Session& session, std::string_view sql, bool keeps_rows);

/// Returns the table cron.job of `database`, or null if pg_cron is not installed there. Fails with 42501 unless
/// superusers own the schema and all its tables, because an owner could schedule jobs for any role.
Result<RelationPtr> find_cron_jobs(const Catalog& catalog, Oid database);

/// Runs `sql` as the bootstrap superuser in a new session of `database`. The session ignores the stored settings of the
/// database, which the database's owner controls. Unless `waits` is true, the statements have short timeouts. Fails
/// with 55000 if pg_cron is not installed, and as find_cron_jobs() does.
Result<CronResult> query_cron_tables(Instance& instance, Oid database, std::string_view sql,
                                     bool waits);

}  // namespace aerolith

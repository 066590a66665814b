#pragma once

#include "catalog/catalog.h"
#include "session/instance.h"

// Sessions without a network connection, for the statements that the server runs on its own.
namespace aerolith {

/// The result of the last statement of a query string.
struct QueryResult {
    std::string tag;
    std::optional<std::uint64_t> row_count;  ///< nullopt unless the statement returns rows
    std::vector<std::vector<Value>> rows;    ///< empty unless the caller requested them
};

/// Runs `work` on a fiber of the worker pool, and blocks the calling thread until it returns. The functions below must
/// be called on a fiber.
Status run_on_worker_fiber(Instance& instance, const std::function<Status()>& work);

/// Runs `sql` as a client's Query message. COPY from or to the client fails.
Result<QueryResult> run_query_string(Session& session, std::string_view sql, bool keeps_rows);

/// Runs `sql` as the bootstrap superuser in a new session of `database`, which `catalog` must have. The session ignores the
/// stored settings of the database, which the database's owner controls. Unless `waits` is true, the statements have short
/// timeouts.
Result<QueryResult> query_as_superuser(Instance& instance, const Catalog& catalog, Oid database,
                                       std::string_view application, std::string_view sql,
                                       bool waits);

}  // namespace aerolith

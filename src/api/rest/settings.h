#pragma once

#include "api/rest/operation.h"
#include "api/rest/read_builder.h"
#include "api/rest/response.h"

namespace aerolith::api::rest {

/// The settings pgrst.* of the role or the database, which are named after PostgREST's configuration parameters.
struct Configuration {
    ReadLimits limits;
    bool allows_plans = false;
    bool rolls_back = false, allows_transaction_override = false;
    Sql pre_request;  ///< the statement to run before the request, if any
};

/// Sets request.*, search_path and TimeZone until the end of the open transaction, and returns the configuration. Fails
/// with F0000 if a setting pgrst.* is invalid.
Result<Configuration> begin_request(SqlSession& session, const Request& request,
                                    const Operation& operation);

/// The settings through which a transaction influences its response.
struct ResponseSettings {
    std::string status, headers;
    std::int64_t updated_rows = 0;  ///< see write_sql()

    static Result<ResponseSettings> read(SqlSession& session);
    /// Applies `status` and `headers`. Fails with PGRST111 or PGRST112.
    Status apply(Response& response) const;
};

}  // namespace aerolith::api::rest

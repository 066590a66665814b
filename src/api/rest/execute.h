#pragma once

#include "api/rest/operation.h"
#include "api/rest/response.h"

namespace aerolith::api::rest {

/// Runs `operation` in a transaction of its own, which is rolled back if the result is an error.
Result<Response> execute_operation(SqlSession& session, const Request& request,
                                   Operation operation);

}  // namespace aerolith::api::rest

#pragma once

#include "api/http/exchange.h"

namespace aerolith::api {

/// Handles POST /api/v1/sql: runs arbitrary statements in a session that is closed afterwards. Fails with 42501 unless
/// the client sent a password, with which it could also connect through the wire protocol. Any other client could use
/// SQL to reach unexposed schemas, forge claims, or set itself a password.
Status handle_sql_request(Exchange& exchange);
/// Like handle_sql_request(), for any method and path.
Status run_sql_request(Exchange& exchange);

}  // namespace aerolith::api

#pragma once

#include "api/api_options.h"
#include "api/http/exchange.h"

namespace aerolith::api {

/// Protects the API from foreign web pages. Fails with 42501 for an Origin that is not allowed (cross-site request
/// forgery, also by WebSocket), and for an unknown Host (DNS rebinding). Otherwise sets the CORS headers. Returns true
/// if the request is a CORS preflight, which is then answered.
Result<bool> apply_browser_policy(Exchange& exchange, const ApiOptions& options);

}  // namespace aerolith::api

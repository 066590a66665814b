#pragma once

#include "api/http/exchange.h"

namespace aerolith::api::collections {

/// Serves a request below /api/v1/collections. docs/api/collections.md lists the endpoints.
Status handle_request(Exchange& exchange);

}  // namespace aerolith::api::collections

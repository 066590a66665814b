#pragma once

#include "api/http/exchange.h"

namespace aerolith::api::rest {

/// Serves tables, views and functions in PostgREST's conventions (docs/api/rest.md), and the OpenAPI document at the
/// root of the route.
Status handle_request(Exchange& exchange);
/// Serves only the OpenAPI document.
Status handle_openapi(Exchange& exchange);

}  // namespace aerolith::api::rest

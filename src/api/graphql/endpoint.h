#pragma once

#include "api/routes.h"

namespace aerolith::api::graphql {

/// Returns the route of /api/v1/graphql, for HTTP and WebSocket. See docs/api/graphql.md.
Route make_route();

}  // namespace aerolith::api::graphql

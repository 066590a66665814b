#pragma once

#include "api/http/exchange.h"

namespace aerolith::api::live {

/// Handles GET /api/v1/collections/{collection}/watch, as a WebSocket or as a stream of NDJSON.
Status serve_collection_watch(Exchange& exchange, std::string_view collection);

}  // namespace aerolith::api::live

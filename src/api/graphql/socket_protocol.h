#pragma once

#include "api/graphql/operation_cache.h"
#include "api/http/exchange.h"

namespace aerolith::api::graphql {

/// Accepts a WebSocket handshake and serves the subprotocol graphql-transport-ws. The credential is the member
/// "authorization" in the payload of connection_init, or else the handshake's header. `cache` must outlive the
/// connection.
Status accept_socket(Exchange& exchange, OperationCache& cache);

}  // namespace aerolith::api::graphql

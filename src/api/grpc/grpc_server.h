#pragma once

#include "api/api_options.h"
#include "api/sessions/gateway.h"
#include "wire/wire_server.h"

namespace aerolith::api::rpc {

/// Serves collections.proto, reflection and health checks. The caller accepts the connections, because the library
/// would not limit their number. Thread-safe. The destructor waits for the running calls.
class GrpcServer {
  public:
    /// Starts the library's threads, which inherit the caller's signal mask. With a certificate, the server accepts only
    /// TLS, and reloads the files when they change.
    static Result<std::unique_ptr<GrpcServer>> start(const ApiOptions& options,
                                                     const WireOptions& wire, Gateway& gateway);
    virtual ~GrpcServer() = default;

    /// Takes ownership of a connected socket. For `max_connections`, see ConnectionTable::admit().
    virtual void adopt(int socket, const ClientAddress& client, std::size_t max_connections) = 0;
    /// Closes all connections and cancels their calls, without waiting.
    virtual void disconnect_all() = 0;
};

}  // namespace aerolith::api::rpc

#pragma once

#include <chrono>

#include "api/api_options.h"
#include "api/sessions/gateway.h"

namespace aerolith {
struct WireShared;
}

namespace aerolith::api {

/// Serves the routes of make_routes() over HTTP/1.1, on I/O threads of its own. A process has at most one.
class ApiServer {
  public:
    /// Binds the addresses and starts serving. `wire` supplies pg_hba.conf, the TLS certificate and the log. It and
    /// `instance` must outlive the server.
    static Result<std::unique_ptr<ApiServer>> start(ApiOptions options, Instance& instance,
                                                    const WireShared& wire);
    /// Stops the server if the caller has not, and waits for its requests without a time limit.
    ~ApiServer();

    /// Returns whether any request is using a database session.
    bool is_busy() const;
    /// Rejects new requests and closes idle connections. Instance::terminate_sessions() ends the running statements.
    void stop_accepting();
    /// Waits for all connections, destroys the routes, and waits for their fibers. Returns false on timeout.
    /// REQUIRES: stop_accepting() was called.
    bool wait_until_idle(std::chrono::milliseconds limit);

  private:
    struct Parts;
    explicit ApiServer(std::unique_ptr<Parts> parts);
    std::unique_ptr<Parts> parts_;
};

}  // namespace aerolith::api

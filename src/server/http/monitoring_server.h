#pragma once

#include <memory>

#include "server/http/routes.h"

namespace aerolith {

/// Serves the HTTP port (see docs/operations/monitoring.md): GET and HEAD on a few fixed paths, with one request per
/// connection and no TLS. It has its own thread and needs no database, so it answers while the node starts. On a
/// loopback address it accepts only Host headers that name this machine, which prevents DNS rebinding attacks.
class MonitoringServer {
  public:
    static Result<std::unique_ptr<MonitoringServer>> start(const std::string& address, int port,
                                                           std::vector<HttpRoute> routes);
    /// Stops the server. No handler is running when the destructor returns.
    virtual ~MonitoringServer() = default;
};

}  // namespace aerolith

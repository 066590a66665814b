#pragma once

#include <memory>

#include "server/http/routes.h"

namespace aerolith {

struct WireShared;

/// Serves the HTTP port (see docs/operations/monitoring.md): the console and a few fixed paths, with one request per
/// connection and no TLS. It has its own thread and needs no database, so it answers while the node starts. On a
/// loopback address it accepts only Host headers that name this machine, which prevents DNS rebinding attacks.
class MonitoringServer {
  public:
    static Result<std::unique_ptr<MonitoringServer>> start(const std::string& address, int port,
                                                           std::vector<HttpRoute> routes,
                                                           bool with_console);
    /// Lets the console accept logins, if there is one. The arguments must outlive the server. `settings` are the
    /// defaults of its sessions.
    virtual void open_console(Instance& instance, const WireShared& wire,
                              std::vector<std::pair<std::string, std::string>> settings) = 0;
    /// Closes the port and waits for the requests that are running. Returns false on timeout.
    virtual bool stop(std::chrono::milliseconds limit) = 0;
    /// Stops the server. No handler is running when the destructor returns.
    virtual ~MonitoringServer() = default;
};

}  // namespace aerolith

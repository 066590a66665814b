#pragma once

#include <map>

#include "api/routes.h"
#include "common/fair_share.h"
#include "monitoring/api_counters.h"
#include "wire/net/listener.h"

namespace aerolith::api {

struct HttpThread;

/// What an HttpServer serves, and its limits.
struct HttpSite {
    std::vector<Route> routes;
    /// Runs before the route, if set. Returns true if it has answered the request. An error response keeps its headers.
    std::function<Result<bool>(Exchange&)> policy = {};
    /// Authenticates requests and lends sessions. Without it, routes run on the event loop, and may call only
    /// Exchange::request(), client(), cancel_token(), set_header() and respond(). A server with a single loop may set
    /// it later, on that loop.
    Gateway* gateway = nullptr;
    /// Returns the TLS context for a new connection, or nullptr.
    std::function<std::shared_ptr<TlsContext>()> tls = {};
    /// The default WWW-Authenticate header of a response with status 401.
    std::string_view challenge;
    int max_connections = 0;
    std::chrono::seconds timeout;  ///< for a stalled client
    bool keeps_alive = true;       ///< whether a connection may have several requests
    ApiCounters& counters;
};

/// An HTTP/1.1 server. It serves the API, and the HTTP port for monitoring.
class HttpServer {
  public:
    /// `loops` must be stopped before the server is destroyed.
    HttpServer(HttpSite site, Listener::Threads& loops);
    ~HttpServer();

    /// The routes may be changed before start(), and once is_idle() after stop_accepting().
    HttpSite& site() { return site_; }
    /// Binds an address; see listen_tcp().
    Status listen(const std::string& address, int port);
    /// Starts accepting connections. REQUIRES: the loops have not been started.
    void start();
    /// Closes the listeners and the idle connections, and cancels the requests that are running.
    void stop_accepting();
    std::size_t thread_count() const { return loops_.size(); }
    /// Returns the connections that the roles share. Thread-safe.
    SharedResource& slots() const { return slots_; }
    bool is_stopping() const { return is_stopping_; }
    bool is_idle() const { return site_.counters.connections == 0; }

  private:
    bool admit(HttpThread& thread) const;

    HttpSite site_;
    mutable SharedResource slots_;
    Listener::Threads& loops_;
    std::map<const IoThread*, std::unique_ptr<HttpThread>> threads_;
    std::vector<std::unique_ptr<Listener>> listeners_;
    std::atomic<bool> is_stopping_{false};
};

}  // namespace aerolith::api

#pragma once

#include <atomic>
#include <functional>

#include "session/instance.h"
#include "session/monitor/node_metrics.h"

namespace aerolith {

struct HttpResponse {
    int status = 200;
    std::string body;
    std::string_view content_type = "text/plain; charset=utf-8";
};

/// The credentials from an "Authorization: Basic" header (RFC 7617). They are empty if the request has none.
struct HttpLogin {
    std::string user, password;
    std::string client_address = {};
};

struct HttpRoute {
    std::string_view path;
    /// The request handler. Returning status 401 asks the client for Basic authentication.
    std::function<HttpResponse(const HttpLogin&)> answer;
    /// Set if the handler may block for seconds. Such handlers do not delay the others.
    bool waits = false;
};

/// Returns the routes of the HTTP port other than the console's (see docs/operations/monitoring.md). `instance` holds
/// nullptr until the database is open. Both the atomic and the Instance must outlive the routes.
std::vector<HttpRoute> http_routes(const std::atomic<Instance*>& instance);

/// Formats `metrics` in the Prometheus text exposition format, version 0.0.4.
std::string prometheus_text(std::vector<NodeMetric> metrics);

}  // namespace aerolith

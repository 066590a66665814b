#pragma once

#include <atomic>
#include <functional>

#include "session/instance.h"
#include "session/monitor/node_metrics.h"

namespace aerolith {

class JsonWriter;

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

/// Locates the SQL editor and the collection browser, which the API serves.
struct ApiLink {
    int port = 0;
    bool has_tls = false;
};

/// Returns the routes of the HTTP port (see docs/operations/monitoring.md). `instance` holds nullptr until the database
/// is open. Both the atomic and the Instance must outlive the routes. The console links to the API unless its port is 0.
std::vector<HttpRoute> http_routes(const std::atomic<Instance*>& instance, bool with_console,
                                   ApiLink api);

/// Formats `metrics` in the Prometheus text exposition format, version 0.0.4.
std::string prometheus_text(std::vector<NodeMetric> metrics);
/// Returns the JSON document with the status of all nodes that the web console shows. Blocks while it waits for the
/// other nodes.
std::string status_json(Instance::Parts& node);

/// Adds the members "ranges" and "range_count", for the key ranges that have their own group or replicas, if there are
/// any. A range without "replicas" is on all nodes. Keys are omitted because they contain user data.
void write_shard_map(Instance::Parts& node, JsonWriter& json);

}  // namespace aerolith

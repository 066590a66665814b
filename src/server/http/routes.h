#pragma once

#include <atomic>

#include "session/instance.h"
#include "session/monitor/node_metrics.h"
#include "wire/http/http_server.h"

namespace aerolith {

class JsonWriter;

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

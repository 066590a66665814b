#pragma once

#include <atomic>

#include "session/instance.h"
#include "session/node_metrics.h"
#include "wire/http/http_server.h"

namespace aerolith {

/// What the HTTP port answers (docs/operations/monitoring.md). `instance`: null until the data is open; both
/// outlive the routes.
std::vector<HttpRoute> http_routes(const std::atomic<Instance*>& instance, bool with_console);

/// Prometheus' text exposition format, version 0.0.4.
std::string prometheus_text(std::vector<NodeMetric> metrics);
/// What the console shows of all nodes. Waits for them.
std::string status_json(Instance::Parts& node);

}  // namespace aerolith

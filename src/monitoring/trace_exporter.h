#pragma once

#include <future>

#include "runtime/trace.h"

namespace aerolith {

/// Sends the process's trace spans to an OpenTelemetry collector, using OTLP over HTTP with JSON encoding. Spans that
/// cannot be delivered are dropped and counted. Not thread-safe.
class TraceExporter {
  public:
    /// Starts sending the pending spans in the background, unless a send is in progress. `endpoint` is a URL such as
    /// http://host:4318, or empty to discard the spans. Returns the error of the previous send, unless it repeats the
    /// error before it.
    Status step(const std::string& endpoint, std::uint64_t node);

  private:
    std::future<Status> sending_;
    std::string last_failure_;
};

}  // namespace aerolith

#pragma once

#include <future>

#include "runtime/trace.h"

namespace aerolith {

/// Sends the process's spans to a collector: OTLP over HTTP, as JSON. What that does not take is lost,
/// and counted. One thread at a time.
class TraceExporter {
  public:
    /// Does not wait. `endpoint`: http://host:4318; empty: there is none. An error is of the sending
    /// before, and not the same as the last one.
    Status step(const std::string& endpoint, std::uint64_t node);

  private:
    std::future<Status> sending_;
    std::string last_failure_;
};

}  // namespace aerolith

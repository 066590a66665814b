#pragma once

#include <map>
#include <mutex>
#include <set>

#include "api/grpc/call_reactor.h"

namespace aerolith::api::rpc {

/// Serves grpc.health.v1.Health, which needs no credentials. The library's own service would keep any number of calls
/// whose requests never arrive. Thread-safe.
class HealthChecks {
  public:
    static constexpr const char* kCheckPath = "/grpc.health.v1.Health/Check";
    static constexpr const char* kWatchPath = "/grpc.health.v1.Health/Watch";

    /// Starts a call of Check, or of Watch if `watches`. The result deletes itself when the call has ended.
    RawReactor* start_call(grpc::CallbackServerContext& context, bool watches);
    /// Sets the status of the server, and sends a change to the watchers.
    void set_serving(bool is_serving);

  private:
    class Reactor;

    // Recursive, because the library may run a reaction within the call that causes it.
    std::recursive_mutex mutex_;
    bool is_serving_ = false;
    std::set<Reactor*> calls_;
    std::map<std::string, std::uint64_t> calls_by_peer_;
};

}  // namespace aerolith::api::rpc

#pragma once

#include <optional>

#include "session/instance.h"

namespace aerolith {

class WireServer;
namespace api {
class ApiServer;
}

/// Moves the clients off a node that is drained or stopped; see docs/operations/load-balancing.md.
///
/// /ready fails at once. During the grace period, in which load balancers notice that, the node serves as before. Then
/// it rejects new sessions, and ends each existing one between two transactions. Used by the main thread only.
class Drain {
  public:
    /// Both arguments must outlive this object.
    Drain(Instance::Parts& node, WireServer& wire);

    /// Follows ALTER NODE ... DRAIN and RESUME. Call it several times a second.
    void poll();
    /// Drains the node for a shutdown. Blocks until no client has a session, or for at most the grace period and
    /// aerolith.drain_timeout. `api` may be null.
    void wait_for_clients(const api::ApiServer* api);

    /// Implements WireBackend::check_may_stay(). Operators stay until the node stops. Thread-safe.
    static Status check_may_stay(Instance::Parts& node, std::int32_t process_id);

  private:
    bool is_drained() const;

    Instance::Parts& node_;
    WireServer& wire_;
    std::optional<Deadline> grace_end_;  // set while the node is leaving
    bool is_ending_sessions_ = false;
};

}  // namespace aerolith

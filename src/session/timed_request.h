#pragma once

#include "runtime/clock.h"
#include "session/monitor/activity.h"

namespace aerolith {

/// A scope to which the max_statement_time of the session's resource group applies. Every message that can run a
/// function needs one: planning evaluates immutable functions, and a commit runs deferred triggers.
class TimedRequest {
  public:
    explicit TimedRequest(Activity& activity) : since_(activity.busy_since) { restart(activity); }
    ~TimedRequest() { since_.store(0, std::memory_order_relaxed); }
    TimedRequest(const TimedRequest&) = delete;
    TimedRequest& operator=(const TimedRequest&) = delete;

    /// Begins the next statement of a message.
    static void restart(Activity& activity) {
        activity.busy_since.store(system_clock().monotonic_nanos(), std::memory_order_relaxed);
    }

  private:
    std::atomic<std::int64_t>& since_;
};

}  // namespace aerolith

#pragma once

#include <mutex>

#include "api/live/watch_query.h"
#include "runtime/wait.h"

namespace aerolith::api::live {

/// The mailbox between the hub and the consumer of one watch. It receives a batch only after the consumer has emptied
/// the previous one. Thread-safe.
class Watcher {
  public:
    /// The events up to `end`.
    struct Batch {
        PlacedEvents events;
        std::shared_ptr<const PlacedEvent> end;  ///< a progress event
    };
    /// A request for the events after `position`.
    struct Demand {
        ChangePosition position;
        bool is_progress_due = false;  ///< a batch is wanted even if the table has not changed
    };

    Watcher(IdentityPtr identity, ChangePosition start)
        : identity_(std::move(identity)), position_(start) {}
    const Identity& identity() const { return *identity_; }

    /// Removes the next event. Returns null if there is none, which creates a demand.
    Result<std::shared_ptr<const PlacedEvent>> take();
    /// See Watch::set_listener().
    void set_listener(std::function<void()> listener);

    /// Returns the consumer's demand at the monotonic time `now`, if it has one.
    std::optional<Demand> demand(std::int64_t now);
    /// Meets the demand. Progress is reported once per `interval`.
    /// REQUIRES: the batch starts at or before the demanded position.
    void deliver(const std::shared_ptr<const Batch>& batch, std::chrono::milliseconds interval);
    /// Ends the watch, or only delays its demand if the error is likely to pass, as during a failover.
    void fail(const Error& error);

  private:
    void discard_stale_batch(std::int64_t now);

    const IdentityPtr identity_;
    std::mutex mutex_;
    ChangePosition position_;  // the consumer has taken all events up to here
    std::shared_ptr<const Batch> batch_;
    bool has_demand_ = true, reports_progress_ = false;
    Deadline next_progress_{0}, next_attempt_{0}, last_attempt_, batch_expiry_;
    std::optional<Error> failure_;
    std::function<void()> listener_;
};

}  // namespace aerolith::api::live

#pragma once

#include <chrono>
#include <functional>

#include "runtime/poll_pause.h"

namespace aerolith {

/// Decides how long an idle thread polls for work before it sleeps. Waking a virtual core can take hundreds of
/// microseconds, which is longer than most statements. Not thread-safe: each polling loop has its own policy.
class SpinPolicy {
  public:
    /// `period` is the usual time to poll after the last work. A machine with one core never polls.
    explicit SpinPolicy(std::chrono::nanoseconds period);

    /// The loop must call this when it has finished work that it found without sleeping.
    void note_work();
    /// The loop must call this when it has finished work for which it was woken. If longer polling would have avoided
    /// the sleep, the next polling period is longer.
    void note_wakeup();
    /// Returns false if spin() cannot currently return true.
    bool is_allowed();
    /// Yields the core and returns true if the loop should poll again. Returns false if it should sleep.
    bool spin();
    /// Polls `is_ready` for up to two polling periods and returns whether it became true. Returns false if polling is
    /// currently not allowed.
    bool spin_until(const std::function<bool()>& is_ready);

  private:
    /// Polling times, as multiples of `period_`: for spin_until(), and the extended one of note_wakeup(), which
    /// is longer than a sync of the log.
    static constexpr std::int64_t kDirectRead = 2, kLong = 4;

    bool yield_before(std::int64_t deadline);

    const std::int64_t period_;
    std::int64_t next_period_ = period_;
    std::int64_t last_work_ = INT64_MIN / 2;
    std::int64_t last_spin_ = last_work_;
    PollPause pause_;
};

}  // namespace aerolith

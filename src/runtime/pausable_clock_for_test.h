#pragma once

#include <mutex>

#include "runtime/clock.h"

namespace aerolith::testing {

/// The system clock, with a monotonic time that a test can pause and advance. Thread-safe.
class PausableClock final : public Clock {
  public:
    std::int64_t wall_micros() override { return system_clock().wall_micros(); }
    std::int64_t monotonic_nanos() override { return update(0, 0); }

    /// Keeps timeouts from expiring until the matching resume(). Pauses may nest.
    void pause() { update(1, 0); }
    void resume() { update(-1, 0); }
    /// Moves the monotonic time forward, also during a pause.
    void advance(std::chrono::nanoseconds time) { update(0, time.count()); }

  private:
    std::int64_t update(int pauses, std::int64_t nanos) {
        const std::lock_guard lock(mutex_);
        const std::int64_t real = system_clock().monotonic_nanos();
        if (pauses_ == 0) now_ += real - last_real_;
        last_real_ = real;
        pauses_ += pauses;
        return now_ += nanos;
    }

    std::mutex mutex_;
    std::int64_t now_ = 0, last_real_ = 0;
    int pauses_ = 0;
};

}  // namespace aerolith::testing

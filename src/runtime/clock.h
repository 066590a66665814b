#pragma once

#include <chrono>
#include <cstdint>

namespace aerolith {

/// The node's source of time. The simulator substitutes its own implementation, so no other code in src/ may read the
/// system clock directly.
class Clock {
  public:
    virtual ~Clock() = default;
    /// Microseconds since 1970-01-01 UTC; may step backwards.
    virtual std::int64_t wall_micros() = 0;
    /// Nanoseconds since an arbitrary start; never steps backwards.
    virtual std::int64_t monotonic_nanos() = 0;
};

Clock& system_clock();

/// Returns the clock of the calling fiber's executor, or the system clock outside a fiber.
Clock& current_clock();

/// A point in monotonic time. The default value never expires.
struct Deadline {
    std::int64_t nanos = INT64_MAX;

    static Deadline never() { return {}; }
    static Deadline after(std::chrono::nanoseconds delay) {
        return {current_clock().monotonic_nanos() + delay.count()};
    }
    bool is_never() const { return nanos == INT64_MAX; }
    bool passed() const { return !is_never() && current_clock().monotonic_nanos() >= nanos; }
    friend Deadline earlier(Deadline a, Deadline b) { return a.nanos < b.nanos ? a : b; }
};

}  // namespace aerolith

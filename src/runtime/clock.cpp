#include "runtime/clock.h"

#include <ctime>

#include "runtime/fiber.h"
#include "runtime/wall_clock.h"

namespace aerolith {

namespace {

std::int64_t read_clock(clockid_t id) {
    timespec now;
    clock_gettime(id, &now);
    return static_cast<std::int64_t>(now.tv_sec) * 1'000'000'000 + now.tv_nsec;
}

/// Returns the time of day minus the monotonic clock. Repeats a reading during which the thread was preempted.
std::int64_t read_system_epoch() {
    constexpr std::int64_t kPreciseNanos = 20'000;
    std::int64_t epoch = 0, shortest = INT64_MAX;
    for (int attempt = 0; attempt < 10 && shortest > kPreciseNanos; ++attempt) {
        const std::int64_t before = read_clock(CLOCK_BOOTTIME), wall = read_clock(CLOCK_REALTIME);
        const std::int64_t duration = read_clock(CLOCK_BOOTTIME) - before;
        if (duration >= shortest) continue;
        shortest = duration;
        epoch = wall - before - duration / 2;
    }
    return epoch;
}

class SystemClock final : public Clock {
  public:
    std::int64_t wall_micros() override { return wall.time(monotonic_nanos()) / 1000; }
    /// CLOCK_BOOTTIME advances while the machine is suspended, so a resumed leader sees that its lease has expired.
    std::int64_t monotonic_nanos() override { return read_clock(CLOCK_BOOTTIME); }

    WallClock wall{read_system_epoch()};
};

}  // namespace

Clock& system_clock() {
    static SystemClock& clock = *new SystemClock();  // outlives every thread
    return clock;
}

WallClock& wall_clock() {
    return static_cast<SystemClock&>(system_clock()).wall;
}

void observe_system_clock() {
    wall_clock().observe_system(read_system_epoch(), system_clock().monotonic_nanos());
}

Clock& current_clock() {
    Fiber* fiber = Fiber::current();
    return fiber ? fiber->clock() : system_clock();
}

}  // namespace aerolith

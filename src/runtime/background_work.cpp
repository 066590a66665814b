#include "runtime/background_work.h"

#include <sched.h>

#include "runtime/clock.h"

namespace aerolith {

void BackgroundWork::maybe_yield() {
    constexpr std::uint32_t kStepsPerLook = 16;
    constexpr std::int64_t kMinNanos = 25'000, kWaitedPerWorked = 4;
    thread_local std::uint32_t steps = 0;
    thread_local std::int64_t works_until = 0;
    if (!is_under_way_ || ++steps % kStepsPerLook != 0) return;
    const std::int64_t before = system_clock().monotonic_nanos();
    if (before < works_until) return;
    sched_yield();
    const std::int64_t after = system_clock().monotonic_nanos();
    works_until = after + std::max(kMinNanos, (after - before) / kWaitedPerWorked);
}

}  // namespace aerolith

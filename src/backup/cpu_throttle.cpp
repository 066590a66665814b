#include "backup/cpu_throttle.h"

#include <ctime>

namespace aerolith {

static std::int64_t nanos_of_clock(clockid_t clock) {
    timespec now;
    clock_gettime(clock, &now);
    return now.tv_sec * 1'000'000'000LL + now.tv_nsec;
}

std::int64_t thread_processor_time() {
    return nanos_of_clock(CLOCK_THREAD_CPUTIME_ID);
}

ProcessorUse CpuThrottle::so_far() {
    return {nanos_of_clock(CLOCK_MONOTONIC), nanos_of_clock(CLOCK_PROCESS_CPUTIME_ID)};
}

std::int64_t CpuThrottle::account(ProcessorUse use, std::int64_t own) {
    const auto wall = static_cast<double>(use.wall);
    const auto others = static_cast<double>(std::max<std::int64_t>(use.process - own, 0));
    // Leave headroom: statements would use more CPU than they got, and their clients and the kernel need some too.
    const double headroom = std::min(3 * others, 1.5 * wall);
    const double allowed = std::max(min_share_ * wall, processors_ * wall - others - headroom);
    debt_ = std::max(0.0, debt_ + static_cast<double>(own) - allowed);
    return static_cast<std::int64_t>(debt_);
}

Result<bool> CpuThrottle::rest(std::int64_t own, CancelToken& cancel) {
    constexpr std::chrono::milliseconds kStep(20);
    for (bool has_rested = false;; has_rested = true) {
        const ProcessorUse now = so_far(), before = std::exchange(last_, now);
        if (account({now.wall - before.wall, now.process - before.process},
                    std::exchange(own, 0)) == 0)
            return has_rested;
        Event never;
        (void)wait(never, Deadline::after(kStep), &cancel);
        TRY(cancel.check());
    }
}

}  // namespace aerolith

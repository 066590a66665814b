#include "runtime/spin_policy.h"

#include <sched.h>

#include <thread>
#include <utility>

#include "common/fast_paths.h"
#include "runtime/clock.h"

namespace aerolith {

SpinPolicy::SpinPolicy(std::chrono::nanoseconds period)
    : period_(std::thread::hardware_concurrency() < 2 ? 0 : period.count()) {}

void SpinPolicy::note_work() {
    if (last_spin_ > last_work_) count_hit(FastPath::kPolling);
    last_work_ = system_clock().monotonic_nanos();
}

void SpinPolicy::note_wakeup() {
    const std::int64_t before = std::exchange(last_work_, system_clock().monotonic_nanos());
    const std::int64_t long_period = kLong * period_;
    next_period_ = last_work_ - before < long_period ? long_period : period_;
}

bool SpinPolicy::is_allowed() {
    return period_ != 0 && is_enabled(FastPath::kPolling) &&
           !pause_.holds(system_clock().monotonic_nanos());
}

bool SpinPolicy::spin() {
    return yield_before(last_work_ + next_period_);
}

bool SpinPolicy::spin_until(const std::function<bool()>& is_ready) {
    if (!is_allowed()) return false;
    const std::int64_t now = system_clock().monotonic_nanos();
    while (!is_ready())
        if (!yield_before(now + kDirectRead * period_)) return false;
    return true;
}

bool SpinPolicy::yield_before(std::int64_t deadline) {
    const std::int64_t now = system_clock().monotonic_nanos();
    if (now >= deadline || pause_.holds(now) || !is_enabled(FastPath::kPolling)) {
        last_spin_ = last_work_;
        return false;
    }
    sched_yield();
    pause_.note_yield(now, system_clock().monotonic_nanos());
    last_spin_ = now;
    return true;
}

}  // namespace aerolith

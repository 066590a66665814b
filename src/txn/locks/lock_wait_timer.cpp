#include "txn/locks/lock_wait_timer.h"

#include <utility>

#include "runtime/clock.h"

namespace aerolith {

void LockWaitTimer::begin(const Wait& wait, std::chrono::nanoseconds threshold) {
    const std::lock_guard lock(mutex_);
    current_ = wait;
    start_nanos_ = system_clock().monotonic_nanos();
    threshold_ = threshold;
    is_unreported_ = true;
}

void LockWaitTimer::end(bool is_acquired) {
    const std::lock_guard lock(mutex_);
    if (is_acquired || is_unreported_) keep_if_long(is_acquired);
    is_unreported_ = false;
}

void LockWaitTimer::keep_if_long(bool is_acquired) {
    current_.duration = std::chrono::nanoseconds(system_clock().monotonic_nanos() - start_nanos_);
    current_.is_acquired = is_acquired;
    if (current_.duration < threshold_ || kept_.size() == kept_.capacity()) return;
    kept_.push_back(current_);
    is_unreported_ = false;
}

LockWaitTimer::Waits LockWaitTimer::take() {
    const std::lock_guard lock(mutex_);
    if (is_unreported_) keep_if_long(false);
    Waits waits = kept_;
    kept_.clear();
    return waits;
}

}  // namespace aerolith

#include "runtime/fiber_mutex.h"

#include "common/assert.h"

namespace aerolith {

void FiberMutex::lock() {
    try_lock_until(Deadline::never());
}

Status FiberMutex::lock(CancelToken& cancel) {
    return try_lock_until(Deadline::never(), &cancel) ? Status() : cancel.error();
}

bool FiberMutex::try_lock_until(Deadline deadline, CancelToken* cancel) {
    Event handed_over;
    {
        std::lock_guard guard(mutex_);
        if (!std::exchange(locked_, true)) return true;
        waiting_.push_back(&handed_over);
    }
    if (wait(handed_over, deadline, cancel) == WaitResult::kReady) return true;
    std::unique_lock guard(mutex_);
    const bool was_waiting = std::erase(waiting_, &handed_over) > 0;
    guard.unlock();
    if (was_waiting) return false;
    wait_uninterrupted(handed_over);  // unlock() has already chosen this waiter
    return true;
}

bool FiberMutex::try_lock() {
    std::lock_guard guard(mutex_);
    return !std::exchange(locked_, true);
}

bool FiberMutex::is_locked() const {
    std::lock_guard guard(mutex_);
    return locked_;
}

void FiberMutex::unlock() {
    Event* next;
    {
        std::lock_guard guard(mutex_);
        ASSERT(locked_);
        if (waiting_.empty()) {
            locked_ = false;
            return;
        }
        next = waiting_.front();
        waiting_.pop_front();
    }
    next->set();
}

}  // namespace aerolith

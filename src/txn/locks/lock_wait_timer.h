#pragma once

#include <boost/container/static_vector.hpp>

#include "txn/locks/lock_name.h"

namespace aerolith {

/// Times the lock waits of one session, and keeps those longer than deadlock_timeout for log_lock_waits. Thread-safe.
/// Never allocates, because an allocation can abort the statement while its request is queued.
class LockWaitTimer {
  public:
    struct Wait {
        LockName lock;
        std::size_t other_locks =
            0;  ///< requested together with `lock`; any of them may have caused the wait
        std::chrono::nanoseconds duration{};
        bool is_acquired = false;
    };
    using Waits = boost::container::static_vector<Wait, 16>;

    /// Times one wait, if the owner has a timer.
    class Scope {
      public:
        Scope(const LockOwner& owner, const LockName& lock, std::size_t other_locks = 0)
            : timer_(owner.wait_timer) {
            if (timer_) timer_->begin({lock, other_locks}, owner.deadlock_timeout);
        }
        ~Scope() {
            if (timer_) timer_->end(is_acquired_);
        }
        Scope(const Scope&) = delete;
        Scope& operator=(const Scope&) = delete;

        void set_acquired() { is_acquired_ = true; }

      private:
        LockWaitTimer* const timer_;
        bool is_acquired_ = false;
    };

    /// Returns the long waits since the previous call: those that have ended, and the current one. A wait is returned at
    /// most once with `is_acquired` false. Waits beyond the capacity of Waits are dropped.
    Waits take();

  private:
    void begin(const Wait& wait, std::chrono::nanoseconds threshold);
    void end(bool is_acquired);
    void keep_if_long(bool is_acquired);

    std::mutex mutex_;
    Wait current_;
    std::int64_t start_nanos_ = 0;
    std::chrono::nanoseconds threshold_{};
    bool is_unreported_ = false;  // `current_` is in progress and has not been kept yet
    Waits kept_;
};

}  // namespace aerolith

#pragma once

#include "runtime/scheduler.h"
#include "runtime/wait.h"

namespace aerolith {

/// A scoped timer that cancels a token with CancelReason::kStatementTimeout when it expires. Must be created and
/// destroyed on the executor's thread.
class CancelTimer {
  public:
    /// Starts the timer. If `after` is zero, the timer never expires.
    CancelTimer(FiberExecutor& executor, CancelToken& token, std::chrono::milliseconds after)
        : executor_(executor), token_(token) {
        restart(after);
    }
    ~CancelTimer() { restart({}); }
    CancelTimer(const CancelTimer&) = delete;
    CancelTimer& operator=(const CancelTimer&) = delete;

    /// Makes the timer expire `after` from now. Zero stops it.
    void restart(std::chrono::milliseconds after) {
        if (timer_) executor_.cancel_timer(std::exchange(timer_, 0));
        if (after.count() == 0) return;
        timer_ = executor_.schedule_after(
            after, [&token = token_] { token.cancel(CancelReason::kStatementTimeout); });
    }

  private:
    FiberExecutor& executor_;
    CancelToken& token_;
    TimerId timer_ = 0;
};

}  // namespace aerolith

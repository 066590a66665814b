#pragma once

#include "runtime/scheduler.h"
#include "runtime/wait.h"

namespace aerolith {

/// While it lives: cancels what a token stands for, as statement_timeout does, when the time is up.
/// Made and destroyed on the executor.
class CancelTimer {
  public:
    /// `after`: zero is never.
    CancelTimer(FiberExecutor& executor, CancelToken& token, std::chrono::milliseconds after)
        : executor_(executor), token_(token) {
        restart(after);
    }
    ~CancelTimer() { restart({}); }
    CancelTimer(const CancelTimer&) = delete;
    CancelTimer& operator=(const CancelTimer&) = delete;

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

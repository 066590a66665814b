#pragma once

#include <memory>

#include "runtime/scheduler.h"
#include "runtime/wait.h"

namespace aerolith {

/// Implements transaction_timeout: terminates the session when a transaction lasts too long, whether it is running or
/// idle. Unlike CancelTimer, it may be used from any thread, but from only one at a time.
class TransactionTimer {
  public:
    TransactionTimer(FiberExecutor& executor, CancelToken& token)
        : executor_(executor), token_(token) {}
    ~TransactionTimer() { set_in_transaction(false); }
    TransactionTimer(const TransactionTimer&) = delete;
    TransactionTimer& operator=(const TransactionTimer&) = delete;

    /// Sets the limit; zero means none. As in PostgreSQL, a running timer keeps its deadline unless `limit` is zero.
    void set_limit(std::chrono::milliseconds limit) {
        limit_ = limit;
        update();
    }
    /// Reports the start or the end of a transaction.
    void set_in_transaction(bool is_open) {
        is_open_ = is_open;
        if (limit_.count() > 0) update();
    }

  private:
    struct Alarm;
    void update() noexcept;

    FiberExecutor& executor_;
    CancelToken& token_;
    std::chrono::milliseconds limit_{0};
    bool is_open_ = false;
    std::shared_ptr<Alarm> alarm_;
};

}  // namespace aerolith

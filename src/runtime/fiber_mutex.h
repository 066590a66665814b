#pragma once

#include <deque>
#include <mutex>

#include "runtime/wait.h"

namespace aerolith {

/// A mutex that may be held while the fiber waits. A caller that finds it locked parks its fiber instead of blocking
/// the thread. Waiters acquire it in FIFO order.
class FiberMutex {
  public:
    void lock();
    /// Returns the error of `cancel`, without the lock, if it is cancelled while the caller waits.
    Status lock(CancelToken& cancel);
    /// Acquires the lock without waiting. Returns false if it is already held.
    bool try_lock();
    /// Returns false, without the lock, if the deadline passes or `cancel` is cancelled while the caller waits.
    bool try_lock_until(Deadline deadline, CancelToken* cancel = nullptr);
    void unlock();
    /// Returns whether any fiber or thread holds the lock. Intended for assertions.
    bool is_locked() const;

  private:
    mutable std::mutex mutex_;
    bool locked_ = false;
    std::deque<Event*> waiting_;
};

}  // namespace aerolith

#pragma once

#include <deque>
#include <mutex>

#include "runtime/wait.h"

namespace aerolith {

/// A lock that may be held across waits: who finds it taken parks its fiber. First come, first
/// served.
class FiberMutex {
  public:
    void lock();
    /// Returns the error of `cancel`, without the lock, if it is cancelled while the caller waits.
    Status lock(CancelToken& cancel);
    /// false: somebody has it.
    bool try_lock();
    void unlock();
    /// Returns whether any fiber or thread holds the lock. Intended for assertions.
    bool is_locked() const;

  private:
    mutable std::mutex mutex_;
    bool locked_ = false;
    std::deque<Event*> waiting_;
};

}  // namespace aerolith

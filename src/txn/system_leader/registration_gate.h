#pragma once

#include <memory>
#include <mutex>
#include <vector>

#include "runtime/wait.h"

namespace aerolith {

/// Blocks requests to a new leader until the nodes have registered their locks. Thread-safe.
class RegistrationGate {
  public:
    /// Lets all current and future waiters proceed, unless the gate has been closed.
    void open();
    /// Makes all current and future waits fail, permanently.
    void close();
    bool is_open() const;
    /// Blocks until the gate is opened or closed. Returns true if it is open, and false if it is closed or the wait was
    /// cancelled.
    bool wait(CancelToken& cancel);

  private:
    enum class State : std::uint8_t { kWaiting, kOpen, kClosed };
    void settle(State state);

    mutable std::mutex mutex_;
    State state_ = State::kWaiting;
    std::vector<std::shared_ptr<Event>> waiting_;
};

}  // namespace aerolith

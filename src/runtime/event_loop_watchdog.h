#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

namespace aerolith {

class IoExecutor;

/// A process-wide watchdog thread. It periodically calls IoExecutor::look(), which hands an event loop to a new thread
/// if a CPU-bound fiber is blocking it.
class EventLoopWatchdog {
  public:
    static void add(IoExecutor& loop);
    /// Unregisters `loop`. The watchdog does not access it after this returns.
    static void remove(IoExecutor& loop);

  private:
    EventLoopWatchdog();
    static EventLoopWatchdog& instance();
    void run();

    std::mutex mutex_;
    std::condition_variable added_;
    std::vector<IoExecutor*> loops_;
};

}  // namespace aerolith

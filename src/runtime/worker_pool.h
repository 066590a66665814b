#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

#include "runtime/scheduler.h"
#include "runtime/wait.h"

namespace aerolith {

/// A thread pool for long-running or blocking work. It is also the FiberExecutor to which a fiber moves after it has
/// used up its time slice.
class WorkerPool final : public FiberExecutor {
  public:
    WorkerPool(const std::string& name, std::size_t threads);
    /// Runs the queued tasks, then joins the threads.
    ~WorkerPool() override;

    void post(std::function<void()> task) override;
    TimerId schedule_after(std::chrono::nanoseconds delay, std::function<void()> task) override;
    void cancel_timer(TimerId id) override;
    Clock& clock() override { return system_clock(); }

    /// Adds a thread if tasks are queued but none has started since the previous call, which means that all threads are
    /// busy in code that does not yield.
    void grow_if_stalled();
    /// Runs `task` on the pool and waits for it. Lets a fiber on an I/O thread make a blocking call.
    void run_and_wait(const std::function<void()>& task);

  private:
    static constexpr std::size_t kMaxThreads = 64;

    void add_thread();
    void work();
    void run_timers();

    std::mutex mutex_;
    std::condition_variable wake_;
    std::deque<std::function<void()>> tasks_;
    bool stopping_ = false;
    std::string name_;
    std::vector<std::thread> threads_;
    // The number of tasks started so far, and that number at the last grow_if_stalled().
    std::uint64_t begun_ = 0, begun_before_ = 0;

    std::mutex timer_mutex_;
    std::condition_variable timer_wake_;
    std::map<std::pair<std::int64_t, TimerId>, std::function<void()>> timers_;
    std::map<TimerId, std::int64_t> timer_due_;
    TimerId next_timer_ = 1;
    bool timers_stopping_ = false;
    std::thread timer_thread_;
};

}  // namespace aerolith

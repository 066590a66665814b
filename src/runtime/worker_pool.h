#pragma once

#include <atomic>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "runtime/scheduler.h"
#include "runtime/wait.h"

namespace aerolith {

struct StatementUse;

/// A thread pool for long-running or blocking work. It is also the FiberExecutor to which a fiber moves after it has
/// used up its time slice. The tasks of one share start in order, and the shares take turns by weight (fair_queue.h).
class WorkerPool final : public FiberExecutor {
  public:
    /// `threads` tasks run at a time.
    WorkerPool(const std::string& name, std::size_t threads);
    /// Runs the queued tasks, then joins the threads.
    ~WorkerPool() override;

    /// Returns the pool that the calling thread belongs to, or null.
    static WorkerPool* of_thread();

    /// Queues `task` for the tenant that the caller works for.
    void post(std::function<void()> task) override;
    void post_for(Tenant* tenant, std::function<void()> task) override;
    TimerId schedule_after(std::chrono::nanoseconds delay, std::function<void()> task) override;
    void cancel_timer(TimerId id) override;
    Clock& clock() override { return system_clock(); }

    /// Runs `task` on the pool and waits for it. Lets a fiber on an I/O thread make a blocking call.
    void run_and_wait(const std::function<void()>& task);

    /// Adjusts the threads; call it every few milliseconds. Lets more tasks start if none has since the previous call,
    /// which means that all threads are in code that does not yield. While `is_shared`, the threads have idle priority,
    /// unless the machine leaves them no CPU time.
    void supervise(bool is_shared);
    /// Returns the last argument of supervise().
    bool is_shared() const;
    /// Returns whether tasks wait for longer than a few time slices.
    bool is_crowded() const;
    std::size_t queued() const;
    bool has_idle_priority() const;

    /// Lets the queued tasks that are due run before the caller, which cannot yield, continues. Blocks the calling
    /// thread, which works for `use`. A thread from outside the pool counts as one of the pool's until it ends.
    void give_way(const StatementUse& use);
    /// Like give_way(), but first calls `sleep` while another task runs in the caller's place. Does nothing if too many
    /// threads are blocked already.
    void block_thread(const StatementUse& use, const std::function<void()>& sleep);

  private:
    class Threads;

    void run_timers();

    const std::unique_ptr<Threads> threads_;

    std::mutex timer_mutex_;
    std::condition_variable timer_wake_;
    std::map<std::pair<std::int64_t, TimerId>, std::function<void()>> timers_;
    std::map<TimerId, std::int64_t> timer_due_;
    TimerId next_timer_ = 1;
    bool timers_stopping_ = false;
    std::thread timer_thread_;
};

}  // namespace aerolith

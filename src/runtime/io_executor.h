#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <list>
#include <map>
#include <string>
#include <thread>
#include <unordered_map>

#include "runtime/loop_ownership.h"
#include "runtime/scheduler.h"
#include "runtime/spin_policy.h"

namespace aerolith {

/// An Asio event loop that waits for sockets and runs the fibers of their connections. One thread runs the loop at a
/// time; if a fiber computes for long (Fiber::leave_loop), a new thread takes it over.
/// Only post() is thread-safe; other operations must be called from the loop. A handler that starts or resumes a fiber
/// must not access the loop's state afterwards, because another thread may own the loop by then.
class IoExecutor : public FiberExecutor {
  public:
    /// `poll` is how long the idle loop busy-polls for work before it sleeps.
    IoExecutor(std::string name, std::chrono::microseconds poll);
    ~IoExecutor() override;
    void start();
    /// Stops the loop without running pending tasks, and joins its threads.
    void stop();

    void post(std::function<void()> task) override;
    TimerId schedule_after(std::chrono::nanoseconds delay, std::function<void()> task) override;
    void cancel_timer(TimerId id) override;
    Clock& clock() override { return system_clock(); }

    boost::asio::io_context& io() { return io_; }

    /// Busy-polls `has_come` briefly and returns whether it became true (see SpinPolicy::spin_until()). The event loop
    /// runs nothing else meanwhile.
    bool poll_for(const std::function<bool()>& has_come);

    /// Hands the loop to a new thread if the same fiber has been computing since the previous call. Returns whether the
    /// loop has been busy. Called periodically by EventLoopWatchdog.
    bool look();

  private:
    using TimerKey = std::pair<std::int64_t, TimerId>;

    struct Runner {
        std::thread thread;
        LoopOwnership seat;
        std::atomic<std::uint64_t> turn{0};
        std::atomic<bool> ended{false};
    };

    void add_runner();
    void run(Runner& runner);
    void arm_timer();
    void run_due_timers();

    // With a concurrency hint of 1, tasks posted by a handler would be invisible to other threads until it returns.
    boost::asio::io_context io_{2};
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> keep_running_;
    std::string name_;
    std::chrono::nanoseconds poll_;
    SpinPolicy direct_spin_{poll_};  // used by poll_for()
    // All timers share one Asio timer, because most are cancelled long before they expire.
    boost::asio::steady_timer alarm_;
    std::int64_t alarm_at_ = INT64_MAX;
    std::map<TimerKey, std::function<void()>> timers_;
    std::unordered_map<TimerId, std::int64_t> timer_due_;
    TimerId next_timer_ = 1;

    // The threads started for this event loop; the last one currently runs it. After start(), EventLoopWatchdog
    // modifies this list.
    std::list<Runner> runners_;
    std::uint64_t last_turn_ = 0;
    bool was_away_ = false;
};

}  // namespace aerolith

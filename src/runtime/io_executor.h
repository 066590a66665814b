#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <list>
#include <map>
#include <string>
#include <thread>
#include <unordered_map>

#include "runtime/loop_seat.h"
#include "runtime/spin_policy.h"
#include "runtime/scheduler.h"

namespace aerolith {

/// A loop with its io_context: waits for sockets, runs the fibers of their connections. One thread
/// runs it; when a fiber computes for long (Fiber::leave_loop) another one goes on with it.
/// Everything but post() is called by the loop itself. What starts or resumes a fiber in it does
/// nothing of the loop's afterwards: the loop may be another thread's by then.
class IoExecutor : public FiberExecutor {
  public:
    /// `poll`: how long to look for work after the last one before sleeping.
    IoExecutor(std::string name, std::chrono::microseconds poll);
    ~IoExecutor() override;
    void start();
    /// Runs nothing further and joins.
    void stop();

    void post(std::function<void()> task) override;
    TimerId schedule_after(std::chrono::nanoseconds delay, std::function<void()> task) override;
    void cancel_timer(TimerId id) override;
    Clock& clock() override { return system_clock(); }

    boost::asio::io_context& io() { return io_; }

    /// See SpinPolicy::spin_until(). The event loop runs nothing else meanwhile.
    bool poll_for(const std::function<bool()>& has_come);

    /// Replaces the thread that runs the loop if its fiber computes, and did at the last look. Gives
    /// whether anything moves. For LoopWatch.
    bool look();

  private:
    using TimerKey = std::pair<std::int64_t, TimerId>;

    struct Runner {
        std::thread thread;
        LoopSeat seat;
        std::atomic<std::uint64_t> turn{0};
        std::atomic<bool> ended{false};
    };

    void add_runner();
    void run(Runner& runner);
    void arm_timer();
    void run_due_timers();

    // 1 would keep what a handler posts from other threads until it returns.
    boost::asio::io_context io_{2};
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> keep_running_;
    std::string name_;
    std::chrono::nanoseconds poll_;
    SpinPolicy direct_spin_{poll_};  // of poll_for()
    // One timer of Asio's for all of ours: most are cancelled long before they are due.
    boost::asio::steady_timer alarm_;
    std::int64_t alarm_at_ = INT64_MAX;
    std::map<TimerKey, std::function<void()>> timers_;
    std::unordered_map<TimerId, std::int64_t> timer_due_;
    TimerId next_timer_ = 1;

    std::list<Runner> runners_;  // the last has the loop; the watch's, once started
    std::uint64_t last_turn_ = 0;
    bool was_away_ = false;
};

}  // namespace aerolith

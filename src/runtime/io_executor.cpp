#include "runtime/io_executor.h"

#include <pthread.h>
#include <sched.h>
#include <signal.h>

#include <boost/asio/post.hpp>
#include <condition_variable>
#include <mutex>
#include <vector>

#include "runtime/fiber.h"

namespace aerolith {
namespace {

/// A process-wide watchdog thread. It periodically calls IoExecutor::look(), which hands an event loop to a new thread
/// if a CPU-bound fiber is blocking it.
class EventLoopWatchdog {
  public:
    static EventLoopWatchdog& instance() {
        static auto& watch = *new EventLoopWatchdog();  // it and its thread outlive every loop
        return watch;
    }

    void add(IoExecutor& loop) {
        std::lock_guard lock(mutex_);
        loops_.push_back(&loop);
        added_.notify_all();
    }

    /// Unregisters `loop`. The watchdog does not access it after this returns.
    void remove(IoExecutor& loop) {
        std::lock_guard lock(mutex_);
        std::erase(loops_, &loop);
    }

  private:
    EventLoopWatchdog() {
        std::thread thread([this] { run(); });
        pthread_setname_np(thread.native_handle(), "loop watch");
        thread.detach();
    }

    void run() {
        // Each wakeup costs other threads about 10 us, so check less often when the loops are idle.
        constexpr std::chrono::milliseconds kOften{10}, kSeldom{50};
        constexpr int kQuiet = 20;
        int quiet = 0;
        std::unique_lock lock(mutex_);
        for (;;) {
            added_.wait(lock, [&] { return !loops_.empty(); });
            lock.unlock();
            std::this_thread::sleep_for(quiet < kQuiet ? kOften : kSeldom);
            lock.lock();
            bool moves = false;
            for (IoExecutor* loop : loops_) moves |= loop->look();
            quiet = moves ? 0 : quiet + 1;
        }
    }

    std::mutex mutex_;
    std::condition_variable added_;
    std::vector<IoExecutor*> loops_;
};

}  // namespace

IoExecutor::IoExecutor(std::string name, std::chrono::microseconds poll)
    : keep_running_(io_.get_executor()),
      name_(std::move(name)),
      // On a single core, polling would delay the threads that produce the work.
      poll_(poll),
      alarm_(io_) {}

IoExecutor::~IoExecutor() {
    stop();
}

void IoExecutor::start() {
    add_runner();
    EventLoopWatchdog::instance().add(*this);
}

void IoExecutor::stop() {
    if (runners_.empty()) return;
    EventLoopWatchdog::instance().remove(*this);
    io_.stop();
    for (Runner& runner : runners_) runner.thread.join();
    runners_.clear();
}

void IoExecutor::add_runner() {
    Runner& runner = runners_.emplace_back();
    runner.thread = std::thread([this, &runner] { run(runner); });
    pthread_setname_np(runner.thread.native_handle(), name_.c_str());
}

bool IoExecutor::look() {
    Runner& runner = runners_.back();
    const std::uint64_t turn = runner.turn.load(std::memory_order_relaxed);
    // The heartbeats of an idle cluster take a few turns.
    constexpr std::uint64_t kBusyTurns = 32;
    const std::uint64_t turns = turn - std::exchange(last_turn_, turn);
    const bool is_away = runner.seat.is_away();
    const bool computes = std::exchange(was_away_, is_away) && is_away && turns == 0;
    if (!computes || !runner.seat.take()) return turns >= kBusyTurns || is_away;
    was_away_ = false;
    runners_.remove_if([](Runner& old) {
        if (!old.ended.load(std::memory_order_acquire)) return false;
        old.thread.join();
        return true;
    });
    add_runner();
    return true;
}

void IoExecutor::run(Runner& runner) {
    // Block SIGPIPE: a write to a socket that the peer has closed reports the error in its result.
    sigset_t broken_pipe;
    sigemptyset(&broken_pipe);
    sigaddset(&broken_pipe, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &broken_pipe, nullptr);
    Fiber::set_thread_loop(&runner.seat);
    std::uint64_t turn = 0;
    SpinPolicy spin(poll_);
    while (!io_.stopped() && !runner.seat.is_taken()) {
        runner.turn.store(++turn, std::memory_order_relaxed);
        // Without polling, a separate check for work would cost a system call in each turn.
        if (spin.is_allowed() && io_.poll_one() > 0) {
            spin.note_work();
        } else if (!spin.spin()) {
            io_.run_one();
            spin.note_wakeup();
        }
    }
    runner.ended.store(true, std::memory_order_release);
}

bool IoExecutor::poll_for(const std::function<bool()>& has_come) {
    return direct_spin_.spin_until(has_come);
}

void IoExecutor::post(std::function<void()> task) {
    boost::asio::post(io_, std::move(task));
}

TimerId IoExecutor::schedule_after(std::chrono::nanoseconds delay, std::function<void()> task) {
    std::int64_t due = clock().monotonic_nanos() + delay.count();
    TimerId id = next_timer_++;
    timers_.emplace(TimerKey{due, id}, std::move(task));
    timer_due_.emplace(id, due);
    arm_timer();
    return id;
}

void IoExecutor::cancel_timer(TimerId id) {
    auto found = timer_due_.find(id);
    if (found == timer_due_.end()) return;
    timers_.erase({found->second, id});
    timer_due_.erase(found);
}

void IoExecutor::arm_timer() {
    if (timers_.empty() || timers_.begin()->first.first >= alarm_at_) return;
    alarm_at_ = timers_.begin()->first.first;
    std::int64_t left = alarm_at_ - clock().monotonic_nanos();
    alarm_.expires_after(std::chrono::nanoseconds(std::max<std::int64_t>(left, 0)));
    alarm_.async_wait([this](const boost::system::error_code& failure) {
        if (!failure) run_due_timers();
    });
}

void IoExecutor::run_due_timers() {
    alarm_at_ = INT64_MAX;
    std::int64_t now = clock().monotonic_nanos();
    while (!timers_.empty() && timers_.begin()->first.first <= now) {
        auto due = timers_.extract(timers_.begin());
        timer_due_.erase(due.key().second);
        due.mapped()();
    }
    arm_timer();
}

}  // namespace aerolith

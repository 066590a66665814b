#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "runtime/random.h"
#include "runtime/scheduler.h"

namespace aerolith::sim {

/// A simulated clock that only the scheduler advances.
class SimClock final : public Clock {
  public:
    std::int64_t wall_micros() override { return kEpochMicros + set_off_ + nanos_ / 1000; }
    /// Shifts the wall clock by `micros`, as if an administrator had set the time.
    void set_wall_off(std::int64_t micros) { set_off_ += micros; }
    std::int64_t monotonic_nanos() override { return nanos_; }
    void advance_to(std::int64_t nanos) {
        if (nanos > nanos_) nanos_ = nanos;
    }

  private:
    static constexpr std::int64_t kEpochMicros = 1'700'000'000'000'000;
    std::int64_t nanos_ = 1'000'000'000;
    std::int64_t set_off_ = 0;
};

/// Runs all tasks on one thread, in an order that the seed determines.
class SimScheduler final : public Scheduler, public FiberExecutor {
  public:
    SimScheduler(SimClock& clock, Random& random) : clock_(clock), random_(random) {}

    /// The names of the services whose steps may block. These services run on fibers.
    std::set<std::string> waiting_services;
    /// The upper bound of the simulated duration of a task. The tasks of all nodes run one after another.
    std::uint64_t max_task_nanos = 200'000;

    void post(std::function<void()> task) override { tasks_.push_back(std::move(task)); }
    TimerId schedule_after(std::chrono::nanoseconds delay, std::function<void()> task) override;
    void cancel_timer(TimerId id) override;
    Clock& clock() override { return clock_; }
    std::unique_ptr<Service> start_service(ServiceOptions options,
                                           std::function<bool()> step) override;

    /// Runs one task, or the next timer if no task is ready. Returns false if there is neither.
    bool step();

  private:
    class SimService;

    SimClock& clock_;
    Random& random_;
    std::vector<std::function<void()>> tasks_;
    std::map<std::pair<std::int64_t, TimerId>, std::function<void()>> timers_;
    std::map<TimerId, std::int64_t> timer_due_;
    TimerId next_timer_ = 1;
};

}  // namespace aerolith::sim

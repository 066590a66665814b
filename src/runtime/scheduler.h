#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "runtime/clock.h"

namespace aerolith {

struct Tenant;

using TimerId = std::uint64_t;  // 0 is never a valid ID

/// Runs tasks and fibers. The wire protocol server has one executor per I/O thread, WorkerPool is a multi-threaded one,
/// and the simulator uses a single one for everything.
class FiberExecutor {
  public:
    virtual ~FiberExecutor() = default;
    /// Queues `task`. A single-threaded executor runs the tasks posted by one thread in order. Thread-safe.
    virtual void post(std::function<void()> task) = 0;
    /// Like post(), for work of `tenant`, which may be null. An executor can use it to order its tasks fairly.
    virtual void post_for(Tenant* /*tenant*/, std::function<void()> task) { post(std::move(task)); }
    /// Runs `task` after `delay`. Must be called from a fiber or task that runs on this executor.
    virtual TimerId schedule_after(std::chrono::nanoseconds delay, std::function<void()> task) = 0;
    /// Cancels a timer. On return, its task has either completed or will never run. Ignores unknown IDs. Must be called
    /// from a fiber or task that runs on this executor.
    virtual void cancel_timer(TimerId id) = 0;
    virtual Clock& clock() = 0;
    /// Returns whether the executor has recently served only one client, so that blocking it briefly should not delay
    /// any other. Thread-safe.
    virtual bool has_one_client() const { return false; }
};

/// A long-lived background activity (log writer, garbage collector). Destroying it stops and joins
/// it.
class Service {
  public:
    virtual ~Service() = default;
    /// Signals that there is work, so that the service's `step` function is called. Thread-safe, and cheap if the
    /// service is already awake.
    virtual void wake() = 0;
};

struct ServiceOptions {
    std::string name;
    /// How long the idle service busy-polls for work before it sleeps.
    std::chrono::microseconds poll{0};
    /// If nonzero, `step` is also called at this interval without a wake().
    std::chrono::milliseconds every{0};
    /// If set, runs on the service's thread after its steps, and returns the interval that replaces `every`. A service
    /// without work uses it to sleep longer.
    std::function<std::chrono::nanoseconds()> next_interval{};
};

/// Starts services. The server gives each its own thread; the simulator runs all of them on its single thread.
class Scheduler {
  public:
    virtual ~Scheduler() = default;
    /// Starts a service. `step` performs the pending work and returns whether there was any; it is called until it
    /// returns false.
    virtual std::unique_ptr<Service> start_service(ServiceOptions options,
                                                   std::function<bool()> step) = 0;
};

Scheduler& thread_scheduler();

class Disk;
class Random;

/// A node's interfaces to its environment. The simulator replaces all of them.
struct Runtime {
    Clock& clock;
    Random& random;
    Disk& disk;
    Scheduler& scheduler;
};

Runtime& system_runtime();

}  // namespace aerolith

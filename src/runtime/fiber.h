#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>

#include "runtime/loop_ownership.h"
#include "runtime/scheduler.h"

namespace aerolith {

class StatementAdmission;

/// A stackful coroutine. A statement runs on a fiber as ordinary code that can park and resume later.
///
/// Lifetime: start() creates the fiber, and it destroys itself when its body returns.
/// Threading: a fiber runs on one thread of its executor at a time; unpark() may be called from any thread. On a
/// multi-threaded executor a fiber may resume on another thread, so do not hold a mutex or a reference to a
/// thread-local across park() or move_to().
class Fiber {
  public:
    /// Virtual size of a stack. Only pages that are touched use physical memory.
    static constexpr std::size_t kStackBytes = 4 * 1024 * 1024;
    static constexpr std::chrono::nanoseconds kSlice = std::chrono::milliseconds(1);

    /// Posts a new fiber to the executor.
    static void start(FiberExecutor& executor, std::function<void()> body);
    /// Runs the new fiber at once on the calling thread, which must be one of the executor's, until
    /// it parks.
    static void start_here(FiberExecutor& executor, std::function<void()> body);
    /// Returns the running fiber, or nullptr outside a fiber.
    static Fiber* current();

    Fiber(const Fiber&) = delete;
    Fiber& operator=(const Fiber&) = delete;

    /// Returns the fiber's executor for immediate use. Undoes leave_loop(), so that the event loop can no longer be
    /// handed to another thread. If it already has been, returns the fallback executor that was passed to leave_loop().
    FiberExecutor& executor();
    Clock& clock() const { return executor_->clock(); }
    /// Declares that the fiber starts CPU-bound work and will not use its executor until it calls executor(). If the
    /// work takes long, another thread takes over the event loop, and the fiber moves to the fallback executor
    /// `refuge`.
    void leave_loop(FiberExecutor& refuge);
    /// Returns the executor that was passed to leave_loop() if another thread has taken the loop over, and otherwise null.
    FiberExecutor* refuge_if_loop_is_taken() const;
    /// Registers `seat` as the object that tracks whether the calling thread still owns the event loop that it runs.
    static void set_thread_loop(LoopOwnership* seat);

    /// Suspends the fiber until unpark(). May return spuriously, so callers must recheck their condition in a loop. Use
    /// wait() (runtime/wait.h) unless you are implementing a synchronization primitive.
    void park();
    void unpark();
    /// Continues the fiber on a thread of `executor`. A long statement uses this to leave its I/O thread.
    void move_to(FiberExecutor& executor);
    /// Lets other tasks of the executor run.
    void yield();
    /// Returns whether the fiber has run for kSlice, measured from the first call since it was last resumed. CPU-bound
    /// work calls this periodically, and then yields or moves to another executor.
    bool slice_used() { return slice_time() >= kSlice; }
    /// Returns the time since the first call of this function or of slice_used() after the fiber was resumed.
    std::chrono::nanoseconds slice_time();

    /// The scheduler's state that follows the fiber between threads.
    struct Scheduling {
        Tenant* tenant = nullptr;                 ///< that the fiber has last worked for
        StatementAdmission* admission = nullptr;  ///< of the client's statement that it runs
        bool is_displaced = false;  ///< it left its I/O thread before it had used up its slice
    };
    Scheduling& scheduling() { return scheduling_; }

    /// Returns the number of stack bytes left. The parser and the binder use it to limit their recursion.
    std::size_t stack_left() const;
    /// Handles a stack overflow: makes the protected reserve area below the stack accessible if the faulting `address`
    /// is inside it. Returns false if it is not, or if the area is already accessible. Called from signal handlers.
    bool open_reserve(const void* address);
    /// Undoes open_reserve(): protects the reserve area below the stack again. Call it after the frames that overflowed
    /// the stack have been unwound.
    void close_reserve();

  private:
    struct Context;
    enum class State : std::uint8_t { kRunning, kParked, kNotified };

    Fiber(FiberExecutor& executor, std::function<void()> body);
    ~Fiber();
    void run();

    std::unique_ptr<Context> context_;
    FiberExecutor* executor_;
    FiberExecutor* next_executor_ = nullptr;
    FiberExecutor* refuge_ = nullptr;
    std::atomic<State> state_{State::kRunning};
    // Monotonic time of the first slice_time() call since the fiber was resumed, or 0 if there was none.
    std::int64_t slice_start_ = 0;
    Scheduling scheduling_;
};

}  // namespace aerolith

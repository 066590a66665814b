#pragma once

#include "common/statement_boundary.h"
#include "common/unmetered.h"
#include "runtime/fiber.h"
#include "runtime/wait.h"

// Handlers run on the I/O thread of their connection, but have released its event loop (Fiber::leave_loop), so that
// another thread takes the loop over if they compute for long. Sockets and sessions reacquire the loop for each call.
namespace aerolith::api {

/// Continues the calling fiber on `executor`. Does not switch threads if the fiber is still there.
inline void return_to(FiberExecutor& executor) {
    Fiber* fiber = Fiber::current();
    if (&fiber->executor() != &executor) fiber->move_to(executor);
}

/// A scope within a handler that owns the event loop `home`, and that a cancellation cannot unwind.
class OnEventLoop {
  public:
    OnEventLoop(FiberExecutor& home, FiberExecutor& workers) : workers_(workers) {
        return_to(home);
    }
    ~OnEventLoop() { Fiber::current()->leave_loop(workers_); }

  private:
    Unmetered unmetered_;
    FiberExecutor& workers_;
};

/// Runs `handler`, which returns a Status, and then returns to the current executor. Converts an exception, a failed
/// assertion, a stack overflow or an allocation beyond the memory limit into an error.
template <class Handler>
Status run_handler(FiberExecutor& workers, Handler&& handler) {
    Fiber& fiber = *Fiber::current();
    FiberExecutor& home = fiber.executor();
    const CancelToken never;  // Handlers share caches, which an unwinding could leave inconsistent.
    StatementUse use{never};
    StatementMeter meter(use);
    const StatementMeter::Scope metered(meter);
    fiber.leave_loop(workers);
    bool threw = false;
    Status status = guarded(threw, handler);
    if (threw) fiber.close_reserve();
    return_to(home);
    return status;
}

}  // namespace aerolith::api

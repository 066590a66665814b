#pragma once

#include "runtime/fiber.h"

namespace aerolith {

/// A scope in which the running fiber uses its event loop, or is suspended. If the fiber had left the loop before
/// (Fiber::leave_loop()), it leaves it again at the end, so that a long computation after a wait does not block the
/// loop's other clients and timers. Does nothing outside a fiber.
class LoopVisit {
  public:
    LoopVisit();
    ~LoopVisit() {
        if (refuge_) Fiber::current()->leave_loop(*refuge_);
    }
    LoopVisit(const LoopVisit&) = delete;
    LoopVisit& operator=(const LoopVisit&) = delete;

  private:
    FiberExecutor* refuge_ = nullptr;
};

}  // namespace aerolith

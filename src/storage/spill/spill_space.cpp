#include "storage/spill/spill_space.h"

#include "runtime/fiber.h"

namespace aerolith {

Pause yielding_pause(const StopRequest* cancel) {
    return [cancel]() -> Status {
        if (Fiber* fiber = Fiber::current(); fiber && fiber->slice_used()) fiber->yield();
        if (cancel && cancel->is_cancelled()) return cancel->error();
        return {};
    };
}

}  // namespace aerolith

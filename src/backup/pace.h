#pragma once

#include <cstdint>

#include "runtime/wait.h"

namespace aerolith {

/// Nanoseconds that have passed, and of processor time that was used meanwhile.
struct ProcessorUse {
    std::int64_t wall = 0, process = 0;
};

/// Lets long work have the processors that the rest of the process leaves, and at least a share of
/// them. By resting, not by priority: a thread that the kernel starves may hold a lock of the store.
class Pace {
  public:
    Pace(double processors, double least_share)
        : processors_(processors), least_(processors * least_share) {}

    /// `own`: the work's part of that use. Gives the nanoseconds that it has had too many, in all.
    std::int64_t account(ProcessorUse use, std::int64_t own);
    /// After the work has used so much since the last call: blocks until it owes nothing. Gives whether
    /// it had to.
    Result<bool> rest(std::int64_t own, CancelToken& cancel);

  private:
    static ProcessorUse so_far();

    const double processors_, least_;
    ProcessorUse last_ = so_far();
    double debt_ = 0;
};

/// Nanoseconds that the calling thread has used.
std::int64_t thread_processor_time();

}  // namespace aerolith

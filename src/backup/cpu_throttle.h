#pragma once

#include <cstdint>

#include "runtime/wait.h"

namespace aerolith {

/// Elapsed wall-clock time and the CPU time that the process used during it, both in nanoseconds.
struct ProcessorUse {
    std::int64_t wall = 0, process = 0;
};

/// Throttles long-running work to the CPU capacity that the rest of the process leaves idle, with a guaranteed minimum
/// share. It sleeps instead of lowering the thread priority, because a thread that the kernel starves may be holding a
/// lock of the store.
class CpuThrottle {
  public:
    CpuThrottle(double processors, double min_share)
        : processors_(processors), min_share_(processors * min_share) {}

    /// Records an interval in which the throttled work used `own` nanoseconds of the process's CPU time. Returns the
    /// accumulated CPU time in excess of its allowance, in nanoseconds.
    std::int64_t account(ProcessorUse use, std::int64_t own);
    /// Records that the work has used `own` nanoseconds of CPU time since the last call, then sleeps until it is back
    /// within its allowance. Returns whether it slept.
    Result<bool> rest(std::int64_t own, CancelToken& cancel);

  private:
    static ProcessorUse so_far();

    const double processors_, min_share_;
    ProcessorUse last_ = so_far();
    double debt_ = 0;
};

/// Returns the CPU time that the calling thread has used, in nanoseconds.
std::int64_t thread_processor_time();

}  // namespace aerolith

#pragma once

#include "runtime/scheduler.h"
#include "storage/mvcc/garbage_collector.h"

namespace aerolith {

/// Runs the garbage collector in the background, so that disk space is reclaimed without VACUUM, even on an idle node.
/// After each round it pauses for as long as the round took.
class SpaceReclaimer {
  public:
    SpaceReclaimer(GarbageCollector& garbage, Runtime& runtime, std::chrono::milliseconds every)
        : garbage_(garbage),
          clock_(runtime.clock),
          service_(
              runtime.scheduler.start_service({"reclaim", {}, every}, [this] { return step(); })) {}
    /// Cancels a compaction that is running.
    ~SpaceReclaimer() { is_stopping_.store(true); }

  private:
    bool step() {
        constexpr std::size_t kRangesPerRound = 16;
        const std::int64_t began = clock_.monotonic_nanos();
        if (began < rest_until_) return false;
        // The store's health reports a failure, and the next round tries again.
        (void)garbage_.collect({}, kRangesPerRound, &is_stopping_);
        rest_until_ = 2 * clock_.monotonic_nanos() - began;
        return false;
    }

    GarbageCollector& garbage_;
    Clock& clock_;
    std::atomic<bool> is_stopping_{false};
    std::int64_t rest_until_ = 0;  // monotonic nanoseconds
    const std::unique_ptr<Service> service_;
};

}  // namespace aerolith

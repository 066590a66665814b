#pragma once

#include <algorithm>
#include <cstdint>

namespace aerolith {

/// Suspends busy-polling while the CPUs are oversubscribed. A sleeping thread is scheduled as soon as work arrives,
/// whereas a polling thread that has yielded must wait for another thread's whole time slice. Times are monotonic
/// nanoseconds.
class PollPause {
  public:
    /// Returns whether the thread should sleep instead of polling.
    bool holds(std::int64_t now) const { return now < until_; }

    /// Records that a yield of the CPU lasted from `began` to `ended`. Only repeated slow yields suspend polling,
    /// because virtual machines stall occasionally.
    void note_yield(std::int64_t began, std::int64_t ended) {
        const std::int64_t lost = ended - began;
        if (lost < kShortestSlice) return;
        const bool is_repeated = began - until_ < lost;
        until_ = is_repeated ? ended + std::min(kPausePerLost * lost, kLongestPause) : ended;
    }

  private:
    static constexpr std::int64_t kShortestSlice = 500'000, kLongestPause = 1'000'000'000;
    static constexpr std::int64_t kPausePerLost = 50;

    std::int64_t until_ = INT64_MIN / 2;
};

}  // namespace aerolith

#pragma once

#include <algorithm>
#include <cstdint>

namespace aerolith {

/// When a thread that looks for work had better sleep. One that sleeps gets a core as soon as work comes; one that polls has
/// offered its own, and where cores are short it gets that back only after another's whole slice. Times are monotonic nanoseconds.
class PollPause {
  public:
    bool holds(std::int64_t now) const { return now < until_; }

    /// A single late return means little: virtual machines stand still now and then.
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

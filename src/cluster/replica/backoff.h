#pragma once

#include <algorithm>
#include <cstdint>

namespace aerolith {

/// Allows an action once per period. The period doubles with each use, and halves for each quiet period in which the
/// action was allowed but not used. Times are monotonic nanoseconds. Not thread-safe.
class Backoff {
  public:
    bool allows(std::int64_t now) const { return now >= until_; }
    /// Records a use, even one that allows() would have refused.
    void spend(std::int64_t now, std::int64_t first_period, std::int64_t quiet_period) {
        if (now > until_) doublings_ -= std::min(doublings_, (now - until_) / quiet_period);
        until_ = now + (first_period << doublings_);
        doublings_ = std::min(doublings_ + 1, kMaxDoublings);
    }

  private:
    static constexpr std::int64_t kMaxDoublings = 20;

    std::int64_t until_ = 0;
    std::int64_t doublings_ = 0;
};

}  // namespace aerolith

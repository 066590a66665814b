#pragma once

#include <algorithm>
#include <cstdint>
#include <mutex>

namespace aerolith {

/// A token bucket for work that is paid for after it is done. Each call takes the current `rate` in units per second,
/// so that a new limit applies at once; a rate of 0 cancels all debt. `now` is in monotonic nanoseconds. Thread-safe.
class TokenBucket {
  public:
    /// How long an unused bucket saves tokens.
    static constexpr double kBurstSeconds = 0.1;

    /// Takes `amount` tokens, which may put the bucket in debt. Returns the total taken so far, for delay().
    double take(double amount, double rate, std::int64_t now) {
        const std::lock_guard lock(mutex_);
        refill(rate, now);
        return taken_ += amount;
    }
    /// Returns the nanoseconds until the first `total` tokens are paid for, or 0 if they are. Later debt does not
    /// count, so that waiters continue in the order of their arrival.
    std::int64_t delay(double total, double rate, std::int64_t now) {
        constexpr double kMaxSeconds = 1e6;
        const std::lock_guard lock(mutex_);
        refill(rate, now);
        if (total <= paid_) return 0;
        return static_cast<std::int64_t>(std::min((total - paid_) / rate, kMaxSeconds) * 1e9);
    }

  private:
    void refill(double rate, std::int64_t now) {
        const auto elapsed = static_cast<double>(std::max<std::int64_t>(now - refilled_at_, 0));
        refilled_at_ = std::max(refilled_at_, now);
        paid_ = rate > 0 ? std::min(paid_ + rate * elapsed / 1e9, taken_ + rate * kBurstSeconds)
                         : taken_;
    }

    std::mutex mutex_;
    double taken_ = 0, paid_ = 0;
    std::int64_t refilled_at_ = 0;
};

}  // namespace aerolith

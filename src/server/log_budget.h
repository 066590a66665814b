#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace aerolith {

/// Limits the bytes that each origin, such as a role, adds to the server log in one minute. Not thread-safe.
class LogBudget {
  public:
    enum class Verdict : std::uint8_t {
        kWrite,
        kWriteLast,  ///< the message uses up the budget
        kOmit,
    };

    /// Charges a message of `bytes` bytes at the monotonic time `now`, in nanoseconds. `limit` is in bytes per minute.
    Verdict charge(std::string_view origin, std::int64_t bytes, std::int64_t limit,
                   std::int64_t now) {
        constexpr std::int64_t kMinute = 60'000'000'000;
        if (used_.empty() || now - window_start_ >= kMinute) {
            used_.clear();
            window_start_ = now;
        }
        std::int64_t& used = used_[std::string(origin)];
        if (used >= limit) return Verdict::kOmit;
        used += bytes;
        return used >= limit ? Verdict::kWriteLast : Verdict::kWrite;
    }

  private:
    std::map<std::string, std::int64_t> used_;
    std::int64_t window_start_ = 0;
};

}  // namespace aerolith

#pragma once

#include <algorithm>
#include <cstdint>
#include <mutex>
#include <unordered_map>

#include "common/oid.h"

namespace aerolith::api {

/// Limits the request rate of each role with the generic cell rate algorithm (ITU-T I.371). Allows bursts of one
/// second's requests. Thread-safe.
class RateLimiter {
  public:
    /// Charges a request at the monotonic time `now_nanos`, or returns false. A rate of 0 means no limit.
    bool admit(Oid role, std::int64_t per_second, std::int64_t now_nanos) {
        if (per_second == 0) return true;
        constexpr std::int64_t kSecond = 1'000'000'000;
        const std::lock_guard lock(mutex_);
        std::int64_t& charged_until = charged_until_[role];
        const std::int64_t next = std::max(charged_until, now_nanos) + kSecond / per_second;
        if (next > now_nanos + kSecond) return false;
        charged_until = next;
        return true;
    }

  private:
    std::mutex mutex_;
    std::unordered_map<Oid, std::int64_t> charged_until_;
};

}  // namespace aerolith::api

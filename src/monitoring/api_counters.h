#pragma once

#include <array>
#include <atomic>
#include <cstdint>

namespace aerolith {

/// The activity of the HTTP API in this process. Thread-safe.
struct ApiCounters {
    std::atomic<std::uint64_t> connections{0}, websockets{0}, sessions{0};
    std::atomic<std::uint64_t> buffered_bytes{0};
    std::atomic<std::uint64_t> failed_logins{0}, rate_limited{0};
    std::array<std::atomic<std::uint64_t>, 6> responses{};  ///< by the first digit of the status
};

inline ApiCounters api_counters;

}  // namespace aerolith

#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>

namespace aerolith {

/// Counters of session activity on this node since it started. Thread-safe.
struct NodeCounters {
    /// Upper bounds of the `durations` histogram buckets, in microseconds. The last bucket is unbounded.
    static constexpr std::array<std::int64_t, 11> kDurationMicros{
        100, 300, 1'000, 3'000, 10'000, 30'000, 100'000, 300'000, 1'000'000, 3'000'000, 10'000'000};

    std::atomic<std::uint64_t> sessions{0};
    std::atomic<std::uint64_t> sessions_refused{0};
    std::atomic<std::uint64_t> statements{0};
    std::atomic<std::uint64_t> reused_queries{
        0};  ///< queries that skipped parsing and binding thanks to the QueryCache
    std::atomic<std::uint64_t> errors{0};
    std::atomic<std::uint64_t> commits{0};
    std::atomic<std::uint64_t> rollbacks{0};
    std::atomic<std::uint64_t> duration_nanos{0};  ///< total time of finished statements
    std::array<std::atomic<std::uint64_t>, kDurationMicros.size() + 1> durations{};

    static void count(std::atomic<std::uint64_t>& counter) {
        counter.fetch_add(1, std::memory_order_relaxed);
    }
    void count_duration(std::int64_t nanos) {
        duration_nanos.fetch_add(static_cast<std::uint64_t>(nanos), std::memory_order_relaxed);
        count(durations[static_cast<std::size_t>(
            std::ranges::lower_bound(kDurationMicros, nanos / 1000) - kDurationMicros.begin())]);
    }
};

}  // namespace aerolith

#pragma once

// All the ways in which a C++ test may use real time. See tests/harness/README.md.

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <thread>

namespace aerolith::testing {

/// The time after which any wait counts as a hang: AEROLITH_HANG_TIMEOUT seconds, by default 300.
inline const std::chrono::seconds kHangTimeout = [] {
    const char* seconds = std::getenv("AEROLITH_HANG_TIMEOUT");
    return std::chrono::seconds(seconds ? std::atoi(seconds) : 300);
}();

/// Measures the time since its construction.
class Stopwatch {
  public:
    using Seconds = std::chrono::duration<double>;
    Seconds elapsed() const { return std::chrono::steady_clock::now() - start_; }

  private:
    std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

/// Polls `condition`, with exponential backoff, until it holds. Returns false after kHangTimeout.
[[nodiscard]] bool eventually(auto&& condition) {
    constexpr std::chrono::microseconds kMinInterval{1'000}, kMaxInterval{50'000};
    const Stopwatch waiting;
    for (auto interval = kMinInterval; !condition();
         interval = std::min(interval * 3 / 2, kMaxInterval)) {
        if (waiting.elapsed() > kHangTimeout) return false;
        std::this_thread::sleep_for(interval);
    }
    return true;
}

/// Waits like eventually(), but throws std::runtime_error on a timeout. `failure` is the message,
/// or a function that returns the message.
void wait_until(auto&& condition, const auto& failure) {
    if (eventually(condition)) return;
    if constexpr (requires { failure(); })
        throw std::runtime_error(std::string("timed out: ") + failure());
    else
        throw std::runtime_error(std::string("timed out: ") + failure);
}

/// Sleeps to vary an interleaving, to prolong a fault or to pace a client. The test must pass
/// whatever the real delay is, including zero.
inline void inject_delay(std::chrono::microseconds delay) {
    std::this_thread::sleep_for(delay);
}

/// Delays a background client between two transactions, so that it does not saturate the machine.
/// Does nothing if AEROLITH_FULL_LOAD is set.
inline void pace_client() {
    static const bool full_load = std::getenv("AEROLITH_FULL_LOAD") != nullptr;
    if (!full_load) inject_delay(std::chrono::milliseconds(5));
}

/// Returns whether the test runs as a benchmark on an idle machine (bench/latency.sh).
inline bool is_latency_benchmark() {
    return std::getenv("AEROLITH_LATENCY_BENCHMARK") != nullptr;
}

/// Prints a measured time. Throws std::runtime_error if it exceeds `bound` and is_latency_benchmark() is true.
inline void report_latency(const std::string& name, Stopwatch::Seconds time,
                           Stopwatch::Seconds bound) {
    std::printf("latency: %s: %.3f ms (bound %.0f ms)\n", name.c_str(), time.count() * 1e3,
                bound.count() * 1e3);
    if (is_latency_benchmark() && time > bound)
        throw std::runtime_error("latency bound exceeded: " + name);
}

}  // namespace aerolith::testing

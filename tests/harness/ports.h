#pragma once

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <stdexcept>

namespace aerolith::testing {

/// Returns the next unused loopback port of the range that isolate.sh reserved for this suite. A
/// program that is run by hand derives a range from its process ID. Throws std::runtime_error if
/// the whole range is in use. Thread-safe.
inline std::uint16_t free_port() {
    constexpr int kRangeSize = 200;
    static const char* const reserved = std::getenv("AEROLITH_TEST_PORT");
    static const int first = reserved ? std::atoi(reserved) : 10'000 + getpid() % 50 * kRangeSize;
    static std::atomic<int> next = 0;
    for (int attempt = 0; attempt < kRangeSize; ++attempt) {
        const auto port = static_cast<std::uint16_t>(first + next++ % kRangeSize);
        const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
        const int probe = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
        // The previous suite of this range may have left connections in TIME_WAIT.
        setsockopt(probe, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
        const int failed = bind(probe, reinterpret_cast<const sockaddr*>(&address), sizeof address);
        close(probe);
        if (!failed) return port;
    }
    throw std::runtime_error("all ports of the suite's range are in use");
}

}  // namespace aerolith::testing

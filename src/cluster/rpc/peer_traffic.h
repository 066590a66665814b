#pragma once

#include <atomic>
#include <cstdint>

namespace aerolith {

/// Traffic to and from one peer since this node started, summed over both connections.
struct PeerTraffic {
    std::uint64_t frames_sent = 0, bytes_sent = 0;
    std::uint64_t frames_received = 0, bytes_received = 0;
    std::uint64_t round_trip_micros = 0;  ///< round-trip time of the last ping; 0 if there was none
};

/// The live counters behind PeerTraffic. Updated by the network's threads and readable from any thread.
struct PeerCounters {
    std::atomic<std::uint64_t> frames_sent{0}, bytes_sent{0};
    std::atomic<std::uint64_t> frames_received{0}, bytes_received{0};
    std::atomic<std::uint64_t> round_trip_micros{0};

    static void add(std::atomic<std::uint64_t>& counter, std::uint64_t by) {
        counter.fetch_add(by, std::memory_order_relaxed);
    }
    PeerTraffic read() const {
        return {frames_sent, bytes_sent, frames_received, bytes_received, round_trip_micros};
    }
};

}  // namespace aerolith

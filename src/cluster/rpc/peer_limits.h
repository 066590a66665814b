#pragma once

#include "cluster/rpc/frame.h"
#include "cluster/rpc/peer_network.h"
#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// The resources that one peer may use through one service. The transport enforces them before a handler or a caller
/// decodes anything, because decoded data can be several times as large.
struct PeerLimits {
    /// Limit on the running requests of a peer over all services. Each has a fiber, which takes two memory mappings.
    static constexpr std::size_t kMaxRequests = 8192;

    std::size_t request_bytes = kMaxPeerBodyBytes;  ///< also of a one-way message
    std::size_t response_bytes = kMaxPeerBodyBytes;
    std::size_t running_requests = kMaxRequests;
    std::size_t running_bytes = SIZE_MAX;  ///< the total size of the running requests
};

/// Returns the limits of a service. Only byzantine mode has limits below those of the transport.
inline PeerLimits peer_limits(PeerService service, ReplicationMode mode) {
    constexpr std::size_t kMegabyte = 1 << 20;
    if (mode != ReplicationMode::kByzantine) return {};
    switch (service) {
        case PeerService::kMembers:  // the response may be a chunk of a snapshot
            return {32 * kMegabyte, kMaxPeerBodyBytes, 64, 64 * kMegabyte};
        case PeerService::kSessions:  // a request to endorse contains up to 16 MB of statements
            return {32 * kMegabyte, 32 * kMegabyte, 1024, 128 * kMegabyte};
        case PeerService::kRows:
        case PeerService::kReadQuorum:
        case PeerService::kEnrolment:
            return {kMegabyte, kMegabyte, PeerLimits::kMaxRequests, 16 * kMegabyte};
        default:
            return {.running_bytes = 512 * kMegabyte};
    }
}

/// Counts the running requests of each peer. A request can outlive its connection, so a peer gains nothing by
/// reconnecting. Not thread-safe.
class RunningRequests {
  public:
    /// Counts a request, or returns false if it would exceed `limits`.
    bool begin(RaftNode peer, PeerService service, std::size_t bytes, const PeerLimits& limits) {
        Use& use = by_service_[{peer, service}];
        std::size_t& of_peer = by_peer_[peer];
        if (of_peer >= PeerLimits::kMaxRequests || use.requests >= limits.running_requests ||
            use.bytes + bytes > limits.running_bytes)
            return false;
        use = {use.requests + 1, use.bytes + bytes};
        ++of_peer;
        ++total_;
        return true;
    }
    /// REQUIRES: begin() has returned true for the same arguments.
    void end(RaftNode peer, PeerService service, std::size_t bytes) {
        Use& use = by_service_.at({peer, service});
        use = {use.requests - 1, use.bytes - bytes};
        --by_peer_.at(peer);
        --total_;
    }
    bool empty() const { return total_ == 0; }

  private:
    struct Use {
        std::size_t requests = 0, bytes = 0;
    };

    std::map<std::pair<RaftNode, PeerService>, Use> by_service_;
    std::map<RaftNode, std::size_t> by_peer_;
    std::size_t total_ = 0;
};

}  // namespace aerolith

#pragma once

#include <set>

#include "cluster/signing/signing_gate.h"

namespace aerolith {

class MvccStore;

/// Spreads and collects evidence against Byzantine nodes, by gossip and through the replicated state. Not thread-safe.
class EvidenceExchange {
  public:
    EvidenceExchange(std::uint64_t group, SigningGate& gate) : group_(group), gate_(gate) {}

    /// Queues the evidence in the store for verify_stored(). Fails if it cannot be read or decoded.
    Status load(MvccStore& store);
    /// Queues the evidence in an applied entry, if it has any, for verify_stored().
    void note_applied(std::string_view entry);
    /// Convicts the nodes against which the queued evidence can now be verified.
    void verify_stored();
    /// Returns an encoded frame to send to all members, or `nullopt` if none is due.
    std::optional<std::string> poll_gossip(std::int64_t now, RaftMillis heartbeat);
    /// Returns when to call poll_gossip() next, in monotonic nanoseconds.
    std::int64_t next_gossip() const { return gossip_at_; }
    /// Marks the evidence against `node` as proposed to the log. Returns false if it already was.
    bool begin_recording(RaftNode node) { return recorded_.insert(node).second; }
    void recording_failed(RaftNode node) { recorded_.erase(node); }

  private:
    /// Gossip can be lost, and is repeated at intervals that double from the first of these to the second. In byzantine
    /// mode, it also carries the certificates, and the interval does not grow.
    static constexpr std::int64_t kMinRepeatNanos = 1'000'000'000, kMaxRepeatNanos = 16'000'000'000;

    void note_stored(Evidence evidence);

    const std::uint64_t group_;
    SigningGate& gate_;
    std::set<RaftNode> recorded_;                   // nodes whose evidence is in the log
    std::map<RaftNode, Evidence> stored_evidence_;  // not verified yet
    std::vector<SignedAttestation> gossip_;
    std::size_t gossiped_convictions_ = 0;
    std::int64_t gossip_at_ = 0;
    std::int64_t gossip_again_at_ = 0;
    std::int64_t repeat_nanos_ = kMinRepeatNanos;
};

}  // namespace aerolith

#pragma once

#include "cluster/signing/attestation_sender.h"
#include "cluster/signing/held_responses.h"
#include "cluster/signing/receipt.h"

namespace aerolith {

/// Adds signatures to Raft. It sits between a replica's RaftCore and the network: outgoing messages get signed
/// attestations (attestation.h), and incoming messages reach the core only if their attestations are valid. See
/// docs/internals/signing.md.
///
/// A leader signs a *segment* for the entries it sends, a follower an *acknowledgement* of its durable entries, and a
/// voter its vote. A quorum of acknowledgements of the same log is a *certificate*, and no entry is applied without
/// one. Contradictory attestations by one signer are *evidence* against it.
///
/// Byzantine mode adds a second phase: members sign a *confirmation* of each certificate that they have stored, and an
/// entry is applied only once a quorum has confirmed it. Elections compare certificates instead of logs.
///
/// The gate owns the components that hold this state, and implements the events that affect several of them. Like
/// RaftCore, it does no I/O. Not thread-safe.
class SigningGate {
  public:
    SigningGate(SigningOptions options, std::uint64_t group, RaftNode self);
    SigningGate(const SigningGate&) = delete;
    SigningGate& operator=(const SigningGate&) = delete;

    // --- Tracking the local log
    /// Restarts the hash chain with `entries`, which follow `anchor`. `members` is the Raft configuration from log
    /// index `members_index`. The log up to `applied` is treated as having a quorum certificate.
    void begin(const ChainAnchor& anchor, const RaftConfiguration& members, RaftIndex members_index,
               std::span<const RaftEntry> entries, const ChainAnchor& applied);
    void set_term(RaftTerm term, bool leads);
    void appended(const RaftAppend& append);
    void durable(RaftIndex index, RaftTerm term);
    void discard_below(RaftIndex first) { log_.discard_below(first); }

    // --- Incoming messages
    /// Verifies and records the attestations of a frame. Call before admit().
    void take(const std::vector<SignedAttestation>& statements);
    /// Processes the quorum certificates and other proofs of a frame, an encoded Backing. `bytes` may be empty.
    void take_backing(RaftNode from, std::string_view bytes);
    /// Returns whether the Raft core may receive the message; false if its proof is invalid or it is held back. Caps
    /// the message's commit index at the highest index with a quorum certificate.
    /// REQUIRES: all appends of the core have been passed to appended().
    bool admit(RaftMessage& message);

    // --- Outgoing messages
    /// Signs the queued attestations of all `gates` with a single signature. REQUIRES: they belong to one node.
    static void sign(std::vector<SigningGate*> gates);
    /// Returns whether there is something to sign, store or release.
    bool is_busy() const {
        return certificates_.wants_stored() || held_.has_released() || sender_.wants_own();
    }
    /// Builds a receipt for a certified entry of the in-memory log, with a minimal quorum of signers. Returns `nullopt`
    /// if too few acknowledgements of the current term are known yet.
    std::optional<Receipt> receipt(RaftIndex index, const RaftEntry& entry);

    /// Returns the highest index that may be applied; UINT64_MAX in an unsigned group.
    RaftIndex certified() const { return certificates_.certified(); }
    /// Returns the nodes proven to be Byzantine, whose messages are ignored.
    const std::map<RaftNode, Evidence>& convicted() const { return attestations_.convicted(); }
    /// Returns whether the last valid election proof (NewTerm) is that of `leader` in `term`.
    bool is_elected(RaftTerm term, RaftNode leader) const {
        return elections_.last_elected() == std::pair(term, leader);
    }
    /// Returns the certified() that `member` has last claimed.
    RaftIndex certified_at(RaftNode member) const { return sender_.announced_by(member); }
    RaftTerm term() const { return member_.term; }
    bool leads() const { return member_.leads; }
    const Digest& context() const { return member_.context; }
    bool signs() const { return member_.signs(); }
    bool is_byzantine_mode() const { return member_.is_byzantine_mode(); }
    bool guards(SigningGuards::Guard guard) const { return member_.guards(guard); }

    const SignedLog& log() const { return log_; }
    const HashChain& chain() const { return log_.chain(); }
    AttestationStore& attestations() { return attestations_; }
    const AttestationStore& attestations() const { return attestations_; }
    CertificateTracker& certificates() { return certificates_; }
    const CertificateTracker& certificates() const { return certificates_; }
    HeldResponses& held() { return held_; }
    AppendVerifier& appends() { return appends_; }
    AttestationSender& sender() { return sender_; }

  private:
    void certify();
    bool admit_acknowledgement(const RaftMessage& message, const AppendEntriesResult& result);
    bool admit_vote(const RaftMessage& message);

    SigningMember member_;
    SignedLog log_;
    AttestationStore attestations_{member_, log_};
    CertificateTracker certificates_{member_, log_, attestations_};
    ElectionVerifier elections_{member_, log_, attestations_, certificates_};
    HeldResponses held_{member_, log_, attestations_, certificates_};
    AppendVerifier appends_{member_, log_, attestations_, certificates_, elections_};
    AttestationSender sender_{member_, log_, attestations_, certificates_, elections_, appends_};
};

}  // namespace aerolith

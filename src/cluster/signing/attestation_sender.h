#pragma once

#include "cluster/signing/append_verifier.h"

namespace aerolith {

/// Chooses the attestations to sign and the proofs to attach to outgoing messages, and tracks which of them each
/// member already has. Not thread-safe.
class AttestationSender {
  public:
    AttestationSender(const SigningMember& member, const SignedLog& log,
                      const AttestationStore& attestations, const CertificateTracker& certificates,
                      const ElectionVerifier& elections, const AppendVerifier& appends)
        : member_(member),
          log_(log),
          attestations_(attestations),
          certificates_(certificates),
          elections_(elections),
          appends_(appends) {}

    /// Drops the unsigned attestations and the delivery state of the previous term.
    void begin_term() {
        sent_.clear();
        prepared_.clear();
        certack_sent_ = 0;
    }
    /// Records that `member` claims to know a certificate up to `index`.
    void certified_at(RaftNode member, RaftIndex index) { announced_[member] = index; }
    RaftIndex announced_by(RaftNode member) const {
        const auto found = announced_.find(member);
        return found == announced_.end() ? 0 : found->second;
    }

    /// Queues the attestations that the message needs for SigningGate::sign().
    void prepare(const RaftMessage& message);
    /// Queues the attestations that are due regardless of any message.
    void prepare_own();
    /// Returns whether prepare_own() would queue an attestation.
    bool wants_own() const;
    /// Queues the leader's own acknowledgement, which in crash mode is signed only on demand.
    void prepare_for_receipt();
    bool has_prepared() const { return !prepared_.empty(); }
    std::vector<Attestation> take_prepared() { return std::exchange(prepared_, {}); }

    /// Appends to `statements` the signed attestations to send with the message.
    void accompany(const RaftMessage& message, std::vector<SignedAttestation>& statements) const;
    /// Returns the proofs (an encoded Backing) to send to node `to` with these messages. The result is empty if none
    /// are needed, and always outside of byzantine mode.
    std::string backing(RaftNode to, std::span<const RaftMessage> messages);
    /// Returns whether `member` needs a quorum certificate, or a confirmation of one, that no message has carried yet.
    bool has_news_for(RaftNode member) const;
    /// Appends this replica's signed confirmation that it has stored a quorum certificate (kCertAck), to send to its
    /// leader.
    void add_confirmation(std::vector<SignedAttestation>& statements);
    /// Returns false for an InstallSnapshot message while this replica cannot prove that a quorum has confirmed the log
    /// up to the snapshot.
    bool may_send(const RaftMessage& message) const;

  private:
    Attestation statement_at(AttestationKind kind, RaftIndex index) const;
    Attestation acknowledgement(RaftIndex index, RaftNode leader) const;
    Attestation vote_for(RaftNode candidate) const;
    RaftIndex acknowledgeable() const;
    bool wants_confirmation() const;
    void add_certificate(RaftIndex index, RaftNode to,
                         const std::function<void(const SignedAttestation&)>& add) const;

    const SigningMember& member_;
    const SignedLog& log_;
    const AttestationStore& attestations_;
    const CertificateTracker& certificates_;
    const ElectionVerifier& elections_;
    const AppendVerifier& appends_;
    std::vector<Attestation> prepared_;
    std::map<RaftNode, RaftIndex> announced_;   // see certified_at()
    std::map<RaftNode, CertificateRank> sent_;  // highest certificate sent to each member
    RaftIndex certack_sent_ = 0;
};

}  // namespace aerolith

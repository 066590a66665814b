#pragma once

#include "cluster/signing/certificate_tracker.h"

namespace aerolith {

/// Builds and verifies the proof of a leader's election (NewTerm) in byzantine mode, which fixes the prefix that the
/// leader's log must contain. Not thread-safe.
class ElectionVerifier {
  public:
    ElectionVerifier(SigningMember& member, const SignedLog& log,
                     const AttestationStore& attestations, CertificateTracker& certificates)
        : member_(member), log_(log), attestations_(attestations), certificates_(certificates) {}

    /// Makes the highest certificate the base of this member's own election proof.
    void begin_leading() { base_ = certificates_.certificate(); }
    /// Requires the leader's election to be verified again.
    void clear_accepted() { accepted_ = {}; }
    /// Records the sender's certificate rank, and moves its NewTerm out of `backing`.
    void take_election_proofs(RaftNode from, Backing& backing);
    /// Returns the term and leader of the last NewTerm with the votes of a quorum of the newest configuration.
    std::pair<RaftTerm, RaftNode> last_elected() const { return elected_; }
    /// Verifies the pending NewTerm once the local log reaches its base, using the configuration under which the leader was
    /// elected.
    void accept_new_term();
    /// Changes the request so that the Raft core votes by the rank of the candidate's certificate.
    void rewrite_vote_request(const RaftMessage& message, RequestVote& request) const;
    /// Returns the proof of this member's election.
    NewTerm own_new_term() const;
    /// Returns whether this member may sign an acknowledgement of its log up to `index`.
    bool may_acknowledge(RaftIndex index) const;
    /// Returns whether the entries after `prev` reach a valid higher certificate, and adopts it if so.
    bool has_higher_base(const RaftMessage& message, RaftIndex prev,
                         std::span<const RaftEntry> entries, const std::vector<ChainLink>& links);

  private:
    SigningMember& member_;
    const SignedLog& log_;
    const AttestationStore& attestations_;
    CertificateTracker& certificates_;
    std::map<RaftNode, CertificateRank> highest_;  // as claimed by each member
    std::optional<NewTerm> new_term_;              // received from a claimed leader; unverified
    std::pair<RaftTerm, RaftNode> elected_;
    // The position of NewTerm::base in the current leader's verified election proof
    ChainAnchor accepted_;
    Certificate base_;  // NewTerm::base of this replica's own election proof
};

}  // namespace aerolith

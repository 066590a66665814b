#pragma once

#include "cluster/signing/accusations.h"
#include "cluster/signing/quorum.h"
#include "cluster/signing/signed_log.h"

namespace aerolith {

/// Holds a member's own and received attestations, and convicts signers that contradict themselves. Not thread-safe.
class AttestationStore {
  public:
    AttestationStore(SigningMember& member, const SignedLog& log) : member_(member), log_(log) {}

    /// Verifies and records the attestations of other members.
    void add_received(const std::vector<SignedAttestation>& statements);
    /// Records attestations that this member has just signed.
    void add_own(std::vector<SignedAttestation> statements);
    void clear_own_acknowledgements() {
        own_ack_.reset();
        own_certack_.reset();
    }
    /// Signs an accusation of the applied entry at `index`, for the gossip. The entry's leader is convicted once enough
    /// members have signed the same. Does nothing in crash mode.
    void accuse_entry(RaftIndex index, AttestationKind offence);
    /// Returns whether the evidence is valid, regardless of its group and mode.
    bool verifies(const Evidence& evidence) const;
    /// Verifies the evidence and, if it is valid, marks the accused node as Byzantine and ignores its messages.
    void accuse(Evidence evidence);
    /// Marks the accused node as Byzantine and ignores its messages from now on. REQUIRES: the evidence has been
    /// verified.
    void convict(Evidence evidence);

    /// Returns the attestation by `leader` of its log up to `index`, or nullptr.
    const SignedAttestation* segment(RaftTerm term, RaftIndex index, RaftNode leader) const;
    /// Returns the index of this replica's attestation if it is from the current term; otherwise 0.
    RaftIndex reach_of(const std::optional<SignedAttestation>& own) const;
    /// Returns whether this replica's acknowledgement covers the index.
    bool has_said(RaftIndex index) const;
    /// Returns a proof that the leader of `term` signed the log entries from `first` to `last`. Both attestations in
    /// the result are a kSegment attestation that ends at or after `last`, and the links run from `first` to its end.
    /// Returns `nullopt` if this replica has no such attestation. REQUIRES: byzantine mode.
    std::optional<Evidence> signed_range(RaftTerm term, RaftIndex first, RaftIndex last) const;
    /// Returns recent attestations to gossip, so that other replicas can detect equivocation.
    std::vector<SignedAttestation> recent_attestations() const;
    const std::map<RaftNode, Evidence>& convicted() const { return convicted_; }
    const AttestationQuorum& acks() const { return acks_; }
    const AttestationQuorum& certacks() const { return certacks_; }
    const std::optional<SignedAttestation>& own_ack() const { return own_ack_; }
    const std::optional<SignedAttestation>& own_certack() const { return own_certack_; }
    const std::map<std::pair<RaftTerm, RaftNode>, SignedAttestation>& votes() const {
        return votes_;
    }

  private:
    using Place = std::tuple<RaftTerm, RaftIndex, RaftNode>;

    /// Returns evidence of this group and mode that consists of two attestations.
    Evidence evidence_of(const SignedAttestation& first, const SignedAttestation& second) const;
    void add_accusation(const SignedAttestation& accusation);
    void take_segment(const SignedAttestation& segment);
    /// Marks a leader as Byzantine if `segment`, its attestation of a log prefix, contradicts a longer log that it has
    /// also signed.
    void compare_with_chain(const SignedAttestation& segment);
    void note(const SignedAttestation& statement);
    void compare_with_votes(
        const Attestation& said,
        const std::function<void(const SignedAttestation&)>& hold_against) const;

    SigningMember& member_;
    const SignedLog& log_;
    AttestationQuorum acks_;
    AttestationQuorum certacks_;  // confirmations, in byzantine mode
    std::optional<SignedAttestation> own_ack_;
    std::optional<SignedAttestation> own_certack_;
    std::map<Place, SignedAttestation> segments_;  // by term, index and claimed leader
    std::map<std::pair<RaftTerm, RaftNode>, SignedAttestation> votes_;  // by voter
    /// Recent attestations of each signer, kept to detect equivocation.
    std::map<std::tuple<RaftNode, AttestationKind, RaftTerm, RaftIndex>, SignedAttestation> said_;
    Accusations accusations_;
    std::map<RaftNode, Evidence> convicted_;
};

}  // namespace aerolith

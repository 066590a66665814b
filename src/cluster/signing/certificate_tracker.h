#pragma once

#include <set>

#include "cluster/signing/attestation_store.h"

namespace aerolith {

/// Counts the attempts to end a term that a replica has seen in byzantine mode since it started.
struct ElectionStatus {
    std::uint64_t honoured_complaints = 0;
    std::uint64_t ignored_complaints = 0;  ///< beyond their sender's budget, once per node and term
    std::uint64_t ignored_messages = 0;    ///< see TermAdmission
    std::set<RaftNode> barred;             ///< deposed leaders that get no vote for now
};

/// The index up to which a replica has a quorum certificate for its log, and the nodes that signed that certificate.
struct CertificateStatus {
    RaftIndex index = 0;
    RaftTerm term = 0;
    Digest head{};
    std::vector<RaftNode> signers;
    /// The number of messages and attestations rejected for a missing or invalid proof.
    std::uint64_t refused = 0;
    ElectionStatus elections;
};

/// Forms quorum certificates from attestations, and tracks how far the log is certified and, in byzantine mode,
/// confirmed. Not thread-safe.
class CertificateTracker {
  public:
    CertificateTracker(SigningMember& member, const SignedLog& log,
                       const AttestationStore& attestations)
        : member_(member), log_(log), attestations_(attestations) {}

    /// Treats the log up to `applied` as confirmed.
    void restart_at(RaftIndex applied) {
        confirmed_ = applied;
        certified_ = std::max(applied, certificate_.index);
    }
    /// Advances the certified and confirmed indexes as far as the attestations allow.
    void advance();
    /// Keeps the highest of the received certificates, to verify it once the local log matches it.
    void take_certificates(RaftNode from, std::vector<Certificate> received);
    /// Advances the confirmed index to that of another member's confirmation(), if that is valid for the local log.
    /// Members thereby reach the same applied index while their group has no quorum.
    void take_confirmation(Certificate received);
    /// Returns the index that take_confirmation() has last confirmed, which no leader may have announced.
    RaftIndex relayed_index() const { return relayed_; }
    /// Makes wants_stored() true if confirmation() is not on disk. Otherwise only the next certificate stores it.
    void request_stored_confirmation() {
        if (stored_confirmation_ < confirmation_.index) wants_stored_ = true;
    }
    /// Replaces the highest certificate. REQUIRES: `certificate` has been verified and ranks higher.
    void adopt(Certificate certificate);

    /// Loads the output of certificates_to_store() in byzantine mode. Call after SigningGate::begin().
    Status restore(std::string_view bytes);
    /// Returns the encoded certificates to persist with the term and vote; empty if there are none.
    std::string certificates_to_store();
    /// Returns whether the highest certificate still has to be passed to certificates_to_store().
    bool wants_stored() const { return wants_stored_; }
    /// Reports that the certificates have become durable.
    void stored() { is_storing_ = false; }
    /// Returns whether the highest certificate is on disk.
    bool is_durable() const { return !wants_stored_ && !is_storing_; }

    /// Returns the highest index that may be applied; UINT64_MAX in an unsigned group.
    RaftIndex certified() const;
    /// Returns the last log index covered by the highest quorum certificate, even if no quorum has confirmed that
    /// certificate yet.
    RaftIndex highest_certified() const { return std::max(certified_, confirmed_); }
    /// Returns the index up to which this replica can prove to a new group member that a quorum has confirmed the log
    /// (the second phase of byzantine mode).
    RaftIndex provable() const { return confirmation_.index; }
    /// Returns a proof that the log is confirmed up to a snapshot's `index`, or `nullopt`.
    std::optional<Certificate> proof_of(RaftIndex index) const;
    CertificateStatus status() const;
    /// Returns the end of the first phase. In byzantine mode, certified() is confirmed_index() instead.
    RaftIndex certified_index() const { return certified_; }
    RaftIndex confirmed_index() const { return confirmed_; }
    /// Returns the highest certificate that matches the local log; empty outside of byzantine mode.
    const Certificate& certificate() const { return certificate_; }
    const Certificate& confirmation() const { return confirmation_; }
    /// Returns, by sender, the unverified higher certificates that do not match the local log.
    const std::map<RaftNode, Certificate>& unmatched() const { return heard_; }

  private:
    RaftIndex own_index() const;
    void certify_in_two_phases();
    /// Returns the highest index that a quorum has attested, using the configuration in effect at each index.
    RaftIndex covered_by(const AttestationQuorum& said, RaftIndex own) const;
    std::optional<Certificate> assemble(const AttestationQuorum& said,
                                        const std::optional<SignedAttestation>& own,
                                        RaftIndex index) const;
    void add_later_signers(Certificate& proof) const;
    void adopt_received();

    SigningMember& member_;
    const SignedLog& log_;
    const AttestationStore& attestations_;
    RaftIndex certified_ = 0;

    // Byzantine mode.
    RaftIndex confirmed_ = 0;   // a quorum has confirmed the log up to here
    Certificate certificate_;   // the highest quorum certificate that matches the local log
    Certificate confirmation_;  // quorum of confirmations for the last confirmed index
    std::map<RaftNode, Certificate> heard_;  // higher certificates that do not match the local log
    RaftIndex relayed_ = 0, stored_confirmation_ = 0;
    bool wants_stored_ = false;
    bool is_storing_ = false;
};

}  // namespace aerolith

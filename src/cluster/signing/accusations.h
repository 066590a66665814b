#pragma once

#include "cluster/signing/evidence.h"

namespace aerolith {

/// Collects the members' accusations of log entries, until they complete the Evidence against a leader. Keeps only the
/// newest few of each signer. Not thread-safe.
class Accusations {
  public:
    /// REQUIRES: the signature has been verified.
    void add(const SignedAttestation& accusation);
    /// Starts to collect witnesses for `evidence`, which lacks only those. `own` is this member's accusation.
    void open_case(const Attestation& own, Evidence evidence);
    /// Removes and returns evidence that has enough witnesses, or returns `nullopt`.
    std::optional<Evidence> take_proven(const Digest& context);
    std::vector<SignedAttestation> signed_by(RaftNode node) const;

  private:
    static constexpr std::size_t kMaxEntries = 4;
    using Charge = std::tuple<RaftTerm, RaftIndex, AttestationKind, Digest>;

    static Charge charge_of(const Attestation& said) {
        return {said.term, said.index, said.kind, said.head};
    }

    std::map<RaftNode, std::map<Charge, SignedAttestation>> by_signer_;
    std::map<Charge, Evidence> cases_;
};

}  // namespace aerolith

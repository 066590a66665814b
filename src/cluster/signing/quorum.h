#pragma once

#include <functional>
#include <map>

#include "cluster/raft/raft_configuration.h"
#include "cluster/signing/attestation.h"
#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// Collects each member's newest attestation of one kind. A quorum of them from one term and about the same log
/// certifies every index that they all cover.
class AttestationQuorum {
  public:
    /// Returns whether an attestation matches the local log.
    using Agrees = std::function<bool(const Attestation&)>;

    /// Keeps the attestation if it is its signer's newest. REQUIRES: its signature has been verified.
    void add(const SignedAttestation& statement);
    /// Returns the member's newest attestation if it is from `term`; otherwise nullptr.
    const SignedAttestation* of(RaftNode member, RaftTerm term) const;
    /// Returns the highest index that a quorum of the voters has attested in `term`, or 0. `own` is the index to count
    /// for `self`.
    RaftIndex covered(ReplicationMode mode, const RaftConfiguration& members, RaftTerm term,
                      RaftNode self, RaftIndex own, const Agrees& agrees) const;
    /// Returns the attestations of `term` that reach `index` and satisfy `agrees`, except that of node `except`.
    std::vector<const SignedAttestation*> covering(RaftTerm term, RaftIndex index, RaftNode except,
                                                   const Agrees& agrees) const;

  private:
    std::map<RaftNode, SignedAttestation> newest_;
};

}  // namespace aerolith

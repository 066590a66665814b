#pragma once

#include <bitset>

namespace aerolith {

/// Switches for the individual checks of signed replication and of byzantine-mode transactions. All are on by default;
/// tests turn one off to show that it is needed.
class SigningGuards {
  public:
    enum Guard {
        kSegments,  ///< entries must match a segment signed by their leader
        kCertificates,  ///< only entries acknowledged by a quorum are applied
        kSignatures,  ///< attestations must have a valid signature
        kCertified,  ///< certified entries are not replaced
        kEvidence,  ///< contradictory attestations convict their signer
        kSecondPhase,  ///< byzantine mode: only confirmed entries are applied
        kNewTerm,  ///< byzantine mode: a leader's log must include its voters' certificates
        // Transactions in byzantine mode
        kOwnEntry,     ///< a commit succeeds only when its node has applied the entry
        kOwnDigest,  ///< that entry must have the digest of what the node sent
        kAbandonment,  ///< a commit fails only when its ticket is used up
        kTickets,      ///< an entry without a valid ticket is rejected
        kVersions,     ///< a write must name the newest version of its row
        kTableLocks,   ///< no holder of a conflicting table lock may have committed
        kReads,        ///< the reads of a serializable transaction must be unchanged
        kTimestamps,   ///< commit timestamps must rise
        kReadQuorum,   ///< a quorum confirms every snapshot
        kClosedPast,   ///< a past timestamp is read only when the log has closed it
        kParts,        ///< a part counts as staged only when it has been applied here
        kCount
    };

    SigningGuards() { on_.set(); }
    static SigningGuards without(Guard guard) {
        SigningGuards guards;
        guards.on_.reset(guard);
        return guards;
    }
    bool on(Guard guard) const { return on_[guard]; }

  private:
    std::bitset<kCount> on_;
};

}  // namespace aerolith

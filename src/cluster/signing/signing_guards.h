#pragma once

#include <bitset>

namespace aerolith {

/// What the gate refuses, and what nodes check of transactions. Tests switch one off to see that
/// it is needed.
class SigningGuards {
  public:
    enum Guard {
        kSegments,      ///< entries without their leader's segment, or off the chain
        kCertificates,  ///< to apply what no quorum has acknowledged
        kSignatures,    ///< statements that are not their signer's
        kCertified,     ///< another log where ours is certified
        kEvidence,      ///< to forget what was said before
        kSecondPhase,   ///< byzantine mode: to answer when there is no more than a certificate
        kNewTerm,       ///< byzantine mode: leaders whose log lacks what their voters had certified
        // Transactions in byzantine mode
        kOwnEntry,     ///< a commit succeeds only when its node has applied the entry
        kOwnDigest,    ///< and the entry has the digest of what the node has sent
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

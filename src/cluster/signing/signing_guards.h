#pragma once

#include <bitset>

namespace aerolith {

/// Switches for the individual checks of signed replication and of byzantine-mode transactions. All are on by default;
/// tests turn one off to show that it is needed.
class SigningGuards {
  public:
    enum Guard {
        kSegments,      ///< log entries must match a kSegment attestation signed by their leader
        kCertificates,  ///< only entries acknowledged by a quorum are applied
        kSignatures,    ///< attestations must have a valid signature
        kCertified,     ///< entries covered by a quorum certificate are not replaced
        kEvidence,      ///< contradictory attestations mark their signer as Byzantine
        /// Byzantine mode: an entry is applied only after a quorum has confirmed its certificate
        kSecondPhase,
        kNewTerm,  ///< byzantine mode: a leader's log must include its voters' certificates
        // Liveness in byzantine mode
        kTerms,  ///< one member can neither raise a term, pose as its leader nor spoil each election
        kComplaintBudget,  ///< the complaints of one node depose one leader ever more rarely
        kProgress,         ///< a node complains about a leader that makes no progress
        // Transactions in byzantine mode
        kOwnEntry,  ///< a commit succeeds only after the requesting node has applied its log entry
        kAuthor,    ///< the replicas reject a commit that its gateway has not signed
        kAuthorAtLeader,  ///< the leader logs no commit that its gateway has not signed
        /// A commit is reported as failed only after its CommitTicket is used up, so that it cannot take effect later
        kAbandonment,
        kTickets,     ///< a commit without a valid CommitTicket is rejected
        kVersions,    ///< a write must name the newest version of its row
        kTableLocks,  ///< no holder of a conflicting table lock may have committed
        /// No holder of a conflicting row lock, object lock or advisory lock may have committed
        kHeldLocks,
        kReads,       ///< the reads of a serializable transaction must be unchanged
        kTimestamps,  ///< commit timestamps must rise
        kReadQuorum,  ///< a quorum must confirm that each read snapshot is current
        /// A read at a past timestamp requires that the log has closed that timestamp (TimestampAdvance)
        kClosedPast,
        kValidEntries,  ///< an invalid entry of a checked log has no effect
        kAdmission,     ///< a follower appends an entry only once may_append() allows it
        kJustifiedHandovers,  ///< a change of ownership must be a step of a handover that the other group has signed
        kJustifiedPlacement,  ///< a change of placement must keep the fault tolerance that the tables request
        kJustifiedVoters,  ///< the configuration of a commit group must follow the group directory
        kApprovals,     ///< a change of the members, the mode or the version needs f + 1 approvals
        kSystemVoters,  ///< a voter appends only justified configurations of the system group
        /// A leader logs no commit or `Prepare` whose named locks conflict with those of an earlier one
        kLocksAtLeader,
        kDecisionAuthor,  ///< only the gateway of a `Prepare` can commit it
        kCutSignatures,   ///< a cut needs the signatures of f + 1 nodes
        kCutOrders,  ///< a member signs a cut only if the gateway of each `Prepare` has ordered its commit
        kCutRowLocks,    ///< a cut has no two transactions with conflicting row locks
        kCutTableLocks,  ///< the system group's leader holds the table locks of a cut that it commits
        kCutUpdates,  ///< no cut commits an update whose lock conflicts with the trace of another holder
        kFence,  ///< a fence voids the decisions and handover marks that are ahead of a group's log
        kEarliestOutcome,  ///< of the decision and the cuts of a `Prepare`, only the earliest counts
        kMemberKeys,       ///< no entry changes the key of a member, or brings back a removed node
        kKnownVoters,      ///< a voter judges a configuration only if it knows all previous voters
        kTimestampBound,  ///< the acknowledgements of less than a quorum exempt no timestamp from admission
        kConfirmedSnapshots,  ///< a replica installs only a snapshot that f + 1 nodes agree on
        kCount
    };

    SigningGuards() { on_.set(); }
    static SigningGuards without(Guard guard) {
        SigningGuards guards;
        guards.on_.reset(guard);
        return guards;
    }
    void disable(Guard guard) { on_.reset(guard); }
    bool on(Guard guard) const { return on_[guard]; }

  private:
    std::bitset<kCount> on_;
};

}  // namespace aerolith

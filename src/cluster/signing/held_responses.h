#pragma once

#include "cluster/signing/certificate_tracker.h"

namespace aerolith {

/// Withholds votes and acknowledgements from the Raft core in byzantine mode, where the core's simple majority is not a
/// quorum. Not thread-safe.
class HeldResponses {
  public:
    HeldResponses(SigningMember& member, const SignedLog& log, const AttestationStore& attestations,
                  const CertificateTracker& certificates)
        : member_(member), log_(log), attestations_(attestations), certificates_(certificates) {}

    /// Drops all responses of the previous term.
    void begin_term() {
        held_votes_.clear();
        held_pre_votes_.clear();
        held_results_.clear();
        released_.clear();
        shown_.clear();
    }
    /// Returns true if the vote completes a quorum, and then releases the other votes.
    bool hold_vote(const RaftMessage& message);
    /// Like hold_vote(), for a granted pre-vote for the next term.
    bool hold_pre_vote(const RaftMessage& message) { return hold(held_pre_votes_, message); }
    /// Drops the pre-votes of an earlier round.
    void begin_pre_vote() { held_pre_votes_.clear(); }
    /// Caps `result` at the index that the core may see. Returns false if the message must be dropped.
    bool hold_result(RaftMessage& message, AppendEntriesResult& result);
    /// Releases the acknowledgements that have been confirmed since they were capped.
    void release_results();
    /// Returns the held-back messages that may now be passed to the core.
    std::vector<RaftMessage> released() { return std::exchange(released_, {}); }
    bool has_released() const { return !released_.empty(); }
    void clear_released() { released_.clear(); }

  private:
    bool hold(std::map<RaftNode, RaftMessage>& votes, const RaftMessage& message);
    /// Returns the highest index up to which followers' acknowledgements may be passed to the Raft core.
    RaftIndex shown_limit() const;

    SigningMember& member_;
    const SignedLog& log_;
    const AttestationStore& attestations_;
    const CertificateTracker& certificates_;
    std::map<RaftNode, RaftMessage> held_votes_;
    std::map<RaftNode, RaftMessage> held_pre_votes_;
    std::map<RaftNode, RaftMessage> held_results_;
    // For each follower, the acknowledged index last passed to the Raft core
    std::map<RaftNode, RaftIndex> shown_;
    std::vector<RaftMessage> released_;
};

}  // namespace aerolith

#pragma once

#include "cluster/replica/complaint_budget.h"
#include "cluster/replica/term_agreement.h"

namespace aerolith {

/// Decides in byzantine mode which messages may raise a replica's term, claim its vote, or make it follow their sender.
/// Raft lets every message do that. See docs/internals/byzantine-liveness.md.
///
/// Times are monotonic nanoseconds. Not thread-safe.
class TermAdmission {
  public:
    /// The facts about a message that the replica has verified.
    struct Proofs {
        bool is_elected = false;   ///< a quorum has voted for the sender in the message's term
        bool is_standing = false;  ///< the sender has signed a vote for itself in that term
        bool is_released = false;  ///< this replica's leader is transferring its leadership
    };

    TermAdmission(RaftNode self, RaftMillis election_timeout, const TermAgreement& agreement,
                  const ComplaintBudget& budget)
        : self_(self), timeout_(nanos(election_timeout)), agreement_(agreement), budget_(budget) {}

    /// Records that the replica has entered another term.
    void note_new_term(std::int64_t now) { active_at_ = now; }
    /// Records that the replica has just accepted a message of this leader, or is this leader.
    void note_leader(const Leadership& leader, std::int64_t now);
    /// Records that `candidate` has stood for election in `term`.
    void note_candidacy(RaftTerm term, RaftNode candidate);
    /// Returns the leader of the current term, or 0 if none is known.
    RaftNode leader() const { return leader_.term == agreement_.term() ? leader_.leader : 0; }

    /// Returns whether the message is not a vote request of a node that ComplaintBudget bars.
    bool passes_bars(const RaftMessage& message, std::int64_t now) const;
    /// Returns whether the Raft core may receive the message. A non-voter, and a group that tolerates no faulty voter,
    /// admit every message.
    bool admits(const RaftMessage& message, const Proofs& proofs, std::int64_t now);

  private:
    /// For how many election timeouts a replica must have had neither a leader nor a new term before it votes for a
    /// frequent or a barred candidate. The group may need that candidate's log.
    static constexpr std::int64_t kFrequentDelay = 5, kBarredDelay = 10;
    /// By how many recent candidacies a frequent candidate exceeds the others.
    static constexpr std::size_t kFrequentExcess = 3;

    bool admits_request(const RaftMessage& message, const RequestVote& request,
                        const Proofs& proofs, std::int64_t now);
    /// Returns whether the node has stood for election much more often than all but f nodes.
    bool is_frequent(RaftNode candidate) const;

    const RaftNode self_;
    const std::int64_t timeout_;
    const TermAgreement& agreement_;
    const ComplaintBudget& budget_;
    Leadership leader_;
    std::int64_t active_at_ = 0;  // the last new term or message of a leader
    std::set<std::pair<RaftTerm, RaftNode>> candidacies_;  // the latest ones
    std::map<RaftNode, RaftTerm> requested_in_;            // each node's last admitted vote request
};

}  // namespace aerolith

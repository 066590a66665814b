#pragma once

#include <functional>
#include <map>

#include "cluster/replica/leadership.h"
#include "cluster/replica/raft_frame.h"
#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// Makes the members of a group leave a term together, in byzantine mode. Each member reports the highest term that it
/// *wants* to enter. It wants every term that f + 1 voters want, because one of them is honest. It enters a term once
/// 2f + 1 voters want it, because f + 1 of them are honest and make all other members follow. This is the view
/// synchronizer of Bravo, Chockler and Gotsman, "Making Byzantine Consensus Live" (2020).
///
/// Times are monotonic nanoseconds. Not thread-safe.
class TermAgreement {
  public:
    TermAgreement(RaftNode self, RaftMillis election_timeout)
        : self_(self), timeout_(nanos(election_timeout)) {}

    /// Records this replica's term and configuration.
    void set_state(RaftTerm term, const RaftConfiguration& members);
    /// Records a node's report, without its complaints.
    void note_report(RaftNode from, const TermReport& report, std::int64_t now);
    /// Wants `term` until this replica enters a new one.
    void want(RaftTerm term) { wanted_ = std::max(wanted_, term); }
    /// Wants the highest term that f + 1 voters want.
    void join_others() { want(wanted_by(faults() + 1)); }

    RaftTerm term() const { return term_; }
    const RaftConfiguration& members() const { return members_; }
    /// Returns f, the number of faulty voters that the group tolerates.
    std::size_t faults() const {
        return max_faulty_voters(ReplicationMode::kByzantine, count_voters(members_));
    }
    RaftTerm wanted() const { return std::max(wanted_, term_); }
    /// Returns the highest term that 2f + 1 voters want or have entered.
    RaftTerm agreed() const { return wanted_by(2 * faults() + 1); }
    /// Returns the highest value that `count` voters reach, or 0 if there are fewer voters.
    std::uint64_t reached_by(std::size_t count,
                             const std::function<std::uint64_t(RaftNode)>& value_of) const;

    /// Returns whether f + 1 nodes report that they follow this leader. They need not be voters of this replica's
    /// configuration, which may be out of date.
    bool is_vouched_for(const Leadership& leader) const;
    /// Returns whether a quorum, which includes this replica, has reported recently.
    bool is_in_contact(std::int64_t now) const;
    /// Returns whether f + 1 other voters have recently reported that they count this replica as a voter.
    bool is_listed(std::int64_t now) const;
    /// Returns the term that the group must enter to include this replica, if f + 1 voters are in a lower term or
    /// follow a leader. Otherwise returns 0. REQUIRES: this replica has no leader.
    RaftTerm term_to_rejoin(std::int64_t now) const;
    /// Returns whether f + 1 other voters have recently reported that they have no leader, and f is not 0.
    bool are_others_leaderless(std::int64_t now) const;

  private:
    struct Received {
        Leadership leadership;
        RaftTerm wanted = 0;
        bool lists_receiver = false;
        std::int64_t at = 0;
    };

    RaftTerm wanted_by(std::size_t count) const;
    /// Returns the node's report, or nullptr if it has sent none within two election timeouts.
    const Received* recent_report(RaftNode node, std::int64_t now) const;
    /// Returns the number of other voters whose recent report satisfies `holds`.
    std::size_t count_recent(std::int64_t now,
                             const std::function<bool(const Received&)>& holds) const;

    const RaftNode self_;
    const std::int64_t timeout_;
    RaftTerm term_ = 0;
    RaftTerm wanted_ = 0;
    RaftConfiguration members_;
    std::map<RaftNode, Received> reports_;
};

}  // namespace aerolith

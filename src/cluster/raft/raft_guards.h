#pragma once

#include <algorithm>
#include <bitset>
#include <optional>

#include "cluster/raft/raft_log.h"
#include "cluster/raft/raft_message.h"

namespace aerolith {

/// Summarizes a follower's responses to AppendEntries.
struct RaftAnswers {
    AppendEntriesResult last;
    /// The lowest prev_index rejected since the last success; UINT64_MAX if none.
    RaftIndex refused = UINT64_MAX;

    void add(const AppendEntriesResult& answer) {
        last = answer;
        refused = answer.rejected == 0 ? UINT64_MAX : std::min(refused, answer.rejected);
    }
};

/// Workarounds for safety and liveness bugs of libraft 0.22.1. Each guard, G1 to G17, corrects an input or output of
/// the library. The methods are pure; tests disable single guards to check that the simulator finds the bug.
class RaftGuards {
  public:
    static constexpr int kCount = 17;

    RaftGuards() { on_.set(); }
    /// Returns all guards except the one with this number (1 to kCount). For tests only.
    static RaftGuards without(int number);

    /// G1: libraft attributes a configuration anywhere in a batch to the batch's first index. Splits the message so
    /// that each configuration starts a batch.
    std::vector<AppendEntries> cut_before_configurations(AppendEntries message) const;
    /// G2: the commit index that libraft reports can decrease. Returns one that never does.
    RaftIndex commit_index(RaftIndex known, RaftIndex reported) const;
    /// G3: libraft rejects a pre-vote with the candidate's term. Substitutes the local term, or a candidate with a
    /// longer log and a lower term would never catch up.
    void report_own_term(RaftMessage& reply, RaftTerm own_term) const;
    /// G4: entries covered by the local snapshot are committed and so must match. Trims the message to start after the
    /// snapshot.
    void trim_to_snapshot(AppendEntries& message, const RaftLog& log) const;
    /// G5: libraft's response to a leader of an older term has an uninitialized last index. Makes it a plain rejection.
    void answer_stale_leader(AppendEntriesResult& result) const;
    /// G6: a leader may change the configuration only after committing an entry of its own term. Otherwise changes by
    /// two leaders can have disjoint majorities.
    bool may_change_configuration(RaftTerm term_of_commit, RaftTerm own_term) const;
    /// G7: returns false if a change would reduce the voters below three. With two voters, removing one would leave the
    /// decision to the other alone. Commit groups are exempt; see RaftReplica::take().
    bool may_reduce_voters(std::size_t before, std::size_t after) const;
    /// G8: on a term conflict, makes the leader skip back over the whole conflicting term instead of entry by entry.
    void improve_hint(AppendEntriesResult& result, const AppendEntries& refused, const RaftLog& log,
                      RaftIndex commit) const;
    /// G9: returns the index to report to libraft as durable after a write that ended at (index, term). Returns
    /// `nullopt` if the entries were overwritten meanwhile or already reported, or a snapshot is being installed.
    std::optional<RaftIndex> durable_index(RaftIndex index, RaftTerm term, RaftIndex known,
                                           const RaftLog& log, bool installing) const;
    /// G10: a new configuration implies that the previous one is committed. Returns the index of the previous one if a
    /// follower has not learned of that commit yet. libraft must be told, because it rolls back to the last
    /// configuration reported as committed if the new one is truncated.
    std::optional<RaftIndex> implied_configuration(const AppendEntries& part, const RaftLog& log,
                                                   RaftIndex uncommitted) const;
    /// G11: the candidate's configuration decides who may vote, but libraft refuses to vote if its own, possibly older,
    /// configuration lists it as a non-voter. That can block elections forever. Returns whether to treat this replica
    /// as a voter for a vote request.
    bool votes_as_voter(const RaftConfiguration& own, RaftNode self) const;
    /// G12: while sending a snapshot, libraft can move a follower's progress back to the snapshot's index, treat the
    /// later entries as in flight, and stop sending. Raises an acknowledged index to the highest one `known` from that
    /// follower.
    void confirm_what_is_known(AppendEntriesResult& result, RaftIndex known) const;
    /// G13: a sole voter becomes leader at startup without a new term. Non-voters may hold entries of that term that it
    /// lost in a crash. Returns whether the replica must therefore start a new term.
    bool begins_new_term(const RaftConfiguration& members, RaftNode self) const;
    /// G14: libraft does not know the term of the entry before its first, so it sends a snapshot to a follower whose
    /// log ends there. It also keeps sending one to a follower that has advanced further. Returns entries to send
    /// instead, or `nullopt` if the follower's log conflicts or is too short.
    std::optional<AppendEntries> entries_instead(const RaftAnswers& answers, const RaftLog& log,
                                                 RaftIndex commit) const;
    /// G15: at each tick, libraft treats followers that have not responded since the previous tick as unreachable, and
    /// sends them entries only with heartbeats. Returns the time since which responses should count instead. `timer` is
    /// the start of its election timer.
    RaftMillis answered_since(RaftMillis timer, RaftMillis now, RaftMillis election_timeout) const;
    /// G16: while sending a snapshot, libraft bases heartbeats on the `newest` snapshot but reacts only to rejections
    /// at the index of the one it `sent`. Returns the rejection translated to that index, or `nullopt` if this does not
    /// apply.
    std::optional<AppendEntriesResult> refusal_of_snapshot(const AppendEntriesResult& refusal,
                                                           RaftIndex sent, RaftIndex newest) const;
    /// G17: libraft reads candidate state from a union before checking that it is a candidate. On a follower that
    /// memory holds a pointer, so one in 256 late vote responses raised the term. Returns whether to deliver vote
    /// responses.
    bool accepts_vote_results(bool is_candidate) const { return is_candidate || !on(17); }

  private:
    bool on(int number) const { return on_[static_cast<std::size_t>(number)]; }
    std::bitset<kCount + 1> on_;
};

}  // namespace aerolith

#pragma once

#include "cluster/replica/leader_watch.h"
#include "cluster/replica/term_admission.h"
#include "cluster/signing/signing_gate.h"

namespace aerolith {

/// Records that a replica wants to replace the leader of a term.
struct Deposition {
    RaftTerm term = 0;
    RaftNode leader = 0;  ///< 0 if unknown
    std::string reason;
    RaftNode reported_by = 0;  ///< 0 if this replica detected the fault itself
    bool is_timeout =
        false;  ///< this replica has seen no progress, which is possible with an honest leader
};

/// Keeps a faulty node from holding on to the leadership of a group, and from forcing elections, in byzantine mode. It
/// exchanges TermReports and signed complaints with the voters, and connects TermAgreement, TermAdmission,
/// ComplaintBudget and LeaderWatch. See docs/internals/byzantine-liveness.md.
///
/// REQUIRES: byzantine mode. Not thread-safe, except for watch().
class ElectionGuard {
  public:
    using Send = std::function<void(RaftNode to, std::string frame)>;
    using OnDeposition = std::function<void(std::uint64_t group, const Deposition&)>;

    /// The state of the replica at the end of a turn.
    struct Turn {
        /// For a dormant replica, the announced term, leader and configuration. Otherwise nullptr.
        const RaftStatus* announced = nullptr;
        bool has_leader = false;    ///< the Raft core has not given up its leader
        bool is_busy = false;       ///< the replica is applying entries or installing a snapshot
        bool is_receiving = false;  ///< the leader may be sending a large message
        RaftIndex applied = 0;
        RaftTerm applied_term = 0;
    };

    /// All arguments must outlive the guard. `on_deposition` may be empty, and is called at most once per term.
    /// `wake` must be thread-safe; it is called when next_turn() may have become earlier.
    ElectionGuard(const RaftOptions& raft, const SigningOptions& signing, const SigningGate& gate,
                  Clock& clock, const Send& send, const OnDeposition& on_deposition,
                  std::function<void()> wake)
        : raft_(raft),
          signing_(signing),
          gate_(gate),
          clock_(clock),
          send_(send),
          on_deposition_(on_deposition),
          watch_(raft.election_timeout, std::move(wake)) {}

    /// Returns whether the Raft core may receive the message. `is_released`: see TermAdmission::Proofs.
    bool admits(const RaftMessage& message, bool is_released);
    /// Records that the core has accepted a message of this leader.
    void note_leader(const Leadership& leader);
    void note_appended(const RaftAppend& append);
    void receive(RaftNode from, const TermReport& report);
    /// Complains about the leader of `term` until that term is over. `reason` is for the server log.
    void complain(RaftTerm term, std::string reason);

    /// Returns the term that the replica must enter if its own is lower.
    RaftTerm agreed_term();
    /// Complains if the leader makes no progress, and sends the reports that are due.
    void end_turn(const Turn& turn);
    /// Returns when a dormant replica needs its next turn, in monotonic nanoseconds. Other replicas take enough turns.
    std::int64_t next_turn() const;

    /// Returns the argument for RaftCore::transfer_leadership() in place of `to`, or `nullopt` if the members would not
    /// vote for any node that `to` stands for.
    std::optional<RaftNode> successor(RaftNode to, const RaftCore& core) const;
    /// Returns whether the group has recently treated this replica as a voter, so that a single node's announcement to
    /// the contrary is false.
    bool is_known_voter() const;
    ElectionStatus status() const;
    LeaderWatch& watch() { return watch_; }

  private:
    struct Complaint {
        SignedAttestation attestation;
        bool is_charged = false;
    };

    /// For how many election timeouts a member must be excluded from a term before that causes a complaint.
    static constexpr std::int64_t kExcludedTimeouts = 5;
    /// The most terms that one complaint skips. Only a change of mode leaves an honest member so far ahead.
    static constexpr RaftTerm kMaxSkippedTerms = 64;

    bool guards(SigningGuards::Guard guard) const { return signing_.guards.on(guard); }
    std::int64_t timeout() const { return nanos(raft_.election_timeout); }
    /// Passes the replica's term and configuration to the components. Returns the current time.
    std::int64_t refresh();
    bool is_voter_here() const { return !announced_ && is_voter(agreement_.members(), raft_.self); }
    /// Returns the leader of the current term, or 0 if none is known.
    RaftNode known_leader() const { return announced_ ? announced_->leader : admission_.leader(); }
    /// Returns the leader if it is this replica or has sent a message recently; otherwise 0.
    RaftNode live_leader(std::int64_t now) const;
    void take_complaint(const SignedAttestation& attestation, std::int64_t now);
    void charge_complaints(std::int64_t now);
    void report_deposition(Deposition deposition);
    /// Makes own_complaint_ ask for `term`, or withdraws it if `term` is 0.
    void set_own_complaint(RaftTerm term);
    LeaderWatch::Verdict poll_watch(const Turn& turn, std::int64_t now);
    /// Returns the term to ask for if only a part of the group has had a leader for long; otherwise 0.
    RaftTerm poll_exclusion(const Turn& turn, std::int64_t now);
    TermReport own_report(std::int64_t now) const;
    void send_report(RaftNode to, TermReport report, std::int64_t now) const;

    const RaftOptions& raft_;
    const SigningOptions& signing_;
    const SigningGate& gate_;
    Clock& clock_;
    const Send& send_;
    const OnDeposition& on_deposition_;
    TermAgreement agreement_{raft_.self, raft_.election_timeout};
    ComplaintBudget budget_{raft_.election_timeout};
    TermAdmission admission_{raft_.self, raft_.election_timeout, agreement_, budget_};
    LeaderWatch watch_;

    std::optional<RaftStatus> announced_;
    // These four concern the current term.
    std::map<RaftNode, Complaint> complaints_;  // by complainer
    std::optional<SignedAttestation> own_complaint_;
    bool has_caught_leader_ = false;  // see complain()
    bool has_reported_ = false;       // to on_deposition_

    std::int64_t leader_contact_at_ = 0;
    RaftNode outdated_leader_ = 0;  // the last sender of entries from a lower term
    std::int64_t outdated_leader_at_ = 0;
    std::int64_t included_at_ = 0;  // when poll_exclusion() last had no reason to complain
    std::int64_t known_voter_at_ = clock_.monotonic_nanos();
    RaftIndex large_entry_ = 0;  // the index of the last entry that may take long to apply
    TermReport sent_;
    std::int64_t repeat_at_ = 0;
    ElectionStatus status_;
};

}  // namespace aerolith

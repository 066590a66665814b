#pragma once

#include "sim/replica/liar.h"
#include "sim/replica/replica_story.h"

namespace aerolith::sim {

/// Simulates a group with a Byzantine member. No honest member may be accused.
///
/// In crash mode, members that diverge can nearly always prove the cause. If the lie cannot cause divergence,
/// logs must match and no acknowledged write may be lost. In byzantine mode, once the group has its four
/// members, honest members must never diverge or lose a write, and must make progress when the liar stops
/// sending. Under the lies that attack liveness, they must also make progress in few terms while it continues.
/// Two liars exceed what four members tolerate, but must still not get an honest member accused.
class LyingStory final : public ReplicaStory {
  public:
    explicit LyingStory(std::uint64_t seed);
    /// Runs with the given lie and `guards`, which can disable the defence against that lie.
    LyingStory(std::uint64_t seed, ReplicationMode mode, Lie lie, SigningGuards guards);

    const Liar& liar() const { return *tellers_.at(first_liar()); }
    ReplicationMode mode() const { return mode_; }
    bool convicted() const { return convicted_; }
    /// Returns true if members diverged in crash mode and cannot prove the cause, because a restart erased
    /// the attestations that they held in memory.
    bool unproven() const { return unproven_; }

  protected:
    std::unique_ptr<ReplicaNode> make_node(RaftNode id) override;
    void propose() override;
    void judge() override;
    bool checks_leases() const override { return !may_split(); }
    bool changes_mode() const override { return false; }
    bool is_believed(RaftNode id) const override { return is_honest(id); }
    bool may_fail_to_start(RaftNode id) const override {
        return !is_honest(id) || lies_.size() > 1;
    }

  private:
    void choose(ReplicationMode mode, Lie lie);
    RaftNode first_liar() const { return lies_.begin()->first; }
    /// Returns whether the lies can make honest members diverge.
    bool may_split() const;
    bool tells(Lie lie) const;
    void soon(std::function<void()> then);
    void silence_leader();
    void discard();
    bool is_honest(RaftNode id) const { return !lies_.contains(id); }
    void judge_crash_mode();
    void judge_byzantine_mode();
    /// Sends the liars' unsolicited frames.
    void attack();
    void run_under_attack(std::uint64_t millis);
    /// Returns the highest value among the honest members.
    std::uint64_t highest_honest(std::uint64_t RaftStatus::*field);
    /// Checks that all honest members apply new entries, and that the term then rises slowly, while the liar continues.
    void go_on_with_liar();
    /// Silences the liar, and checks that a write commits and that the honest members converge.
    void go_on_without_liar();
    void check_accused();
    void check_recorded();
    /// Returns whether honest members have applied different entries.
    bool have_diverged();
    /// Returns whether honest members have different entries with the same index and term, which Raft
    /// forbids.
    bool logs_mismatch();
    bool some_honest_pair(const std::function<bool(const RaftReplica&, const RaftReplica&)>& holds);

    ReplicationMode mode_ = ReplicationMode::kCrash;
    std::map<RaftNode, Lie> lies_;  // by lying node
    SigningGuards guards_;
    std::map<RaftNode, std::unique_ptr<Liar>> tellers_;
    bool is_whole_ = false;
    bool is_over_ = false;
    bool convicted_ = false;
    bool unproven_ = false;
};

}  // namespace aerolith::sim

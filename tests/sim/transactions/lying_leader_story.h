#pragma once

#include "sim/transactions/lying_leader.h"
#include "sim/transactions/transaction_story.h"

namespace aerolith::sim {

/// Four or seven nodes in byzantine mode, of which one lies about transactions and leads as often as it can,
/// under the faults of a TransactionStory. The clients of the others must see no anomaly, these
/// nodes must end with the same rows, and none of them may be accused. Once the other faults have ended, each of them
/// must commit although the liar continues.
class LyingLeaderStory final : public TransactionStory {
  public:
    /// The seed selects the lie and the number of nodes.
    explicit LyingLeaderStory(std::uint64_t seed);
    LyingLeaderStory(std::uint64_t seed, LeaderLie lie, SigningGuards guards, RaftNode nodes = 4);
    ~LyingLeaderStory() override { crash_all(); }

    const LyingLeader& liar() const { return liar_; }
    /// Returns whether an honest node has caught the liar and deposed it.
    bool deposed() const { return deposed_; }
    /// Returns whether the replicated state of an honest node has evidence against the liar.
    bool convicted() const { return convicted_; }

  protected:
    std::unique_ptr<ReplicaNode> make_node(RaftNode id) override;
    void propose() override;
    void judge() override;
    /// With all faults, four nodes with a quorum of three have no leader most of the time.
    bool skips_fault() override { return random_.below(faults_one_in_) != 0; }
    bool is_believed(RaftNode id) const override { return id != liar_node_; }

  private:
    bool has_all_voters();
    void repair();
    void give_liar_the_lead();
    /// Starts a commit on the faulty node, of a row that no other session uses.
    void commit_as_liar();
    void note_deposition(RaftNode by, std::uint64_t group, const Deposition& deposition);
    void check_accused();
    void check_timestamps();
    void check_approvals();
    void check_depositions();

    const RaftNode liar_node_;  // 0: all are honest
    const SigningGuards guards_;
    const std::uint64_t faults_one_in_;
    const bool splits_;
    LyingLeader liar_;
    std::int64_t liar_banned_until_ = 0;
    bool is_whole_ = false, is_over_ = false;
    bool deposed_ = false, convicted_ = false;
    /// Records that a node, between two of its restarts, has caught the leader of a term in a lie.
    struct Complaint {
        RaftNode node;
        int life;
        std::uint64_t group;
        RaftTerm term;
    };
    std::vector<Complaint> complaints_;
};

}  // namespace aerolith::sim

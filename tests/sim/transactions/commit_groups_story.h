#pragma once

#include "sim/transactions/transaction_story.h"

namespace aerolith::sim {

/// A TransactionStory in which commit groups lock and commit the rows.
class CommitGroupsStory : public TransactionStory {
  public:
    /// Replaces the random faults by a workload in which one kind of race is frequent.
    enum class Focus : std::uint8_t { kNone, kWriteSkew, kLostLocks, kFailovers, kMoves };

    /// If `nodes` is 0, the seed determines the number of nodes.
    explicit CommitGroupsStory(std::uint64_t seed, GroupGuard disabled = GroupGuard::kNone,
                               Focus focus = Focus::kNone, RaftNode nodes = 0);
    ~CommitGroupsStory() override { crash_all(); }

  protected:
    void propose() override;
    std::unique_ptr<ReplicaNode> make_node(RaftNode id) override;

    /// Gives each list a shard, or later moves or merges one, through the node `id`.
    void change_shards(RaftNode id);
    /// Sets the replication factor of the lists to one, two (with a witness) or the default, through the node `id`.
    void change_replicas(RaftNode id);
    /// Starts ListSession::archive() on the system group's leader, unless it is running.
    void continue_archive();
    /// Waits until the archive includes all commits, and compares its restore with the final lists.
    void check_restore();

    bool shrinks_groups_ = true;  ///< the rows sometimes move to fewer than four nodes
    bool adds_group_later_ =
        true;  ///< six nodes with two groups get the second one for their number

  private:
    bool skips_fault() override;
    using TransactionStory::grow;
    void grow(ReplicaNode& node, RaftReplica& replica) override;
    /// Waits until each node has exactly the rows and records of the groups in which it votes, as their leaders do.
    void check_copies();
    std::string find_wrong_copy();
    void check_content() override;
    /// Returns the commit groups, including those that were added for a replication factor.
    std::vector<GroupId> all_groups() { return GroupLayout{groups_, &node(1).store()}.groups(); }
    /// Returns whether each group owns exactly the keys of its shards.
    bool have_shards_arrived();

    const GroupGuard disabled_;
    const Focus focus_;
    const std::uint32_t groups_;
    const std::uint64_t calmness_;  // one in so many faults happens
    const bool moves_;
    const bool forces_snapshots_;
    bool changes_replicas_ = false, is_changing_replicas_ = false;
    bool is_archiving_ = false;
    bool uses_three_nodes_ = false;  // whether the commit groups are to leave the other nodes
    bool is_split_ = false, is_changing_shards_ = false;
};

/// Returns whether each listed guard has, among `count` seeds, one that fails only without it.
bool are_group_guards_needed(std::uint64_t count);

}  // namespace aerolith::sim

#pragma once

#include "sim/transactions/transaction_story.h"

namespace aerolith::sim {

/// A TransactionStory in which commit groups lock and commit the rows.
class CommitGroupsStory final : public TransactionStory {
  public:
    explicit CommitGroupsStory(std::uint64_t seed, GroupGuard disabled = GroupGuard::kNone);

  private:
    std::unique_ptr<ReplicaNode> make_node(RaftNode id) override;
    void propose() override;
    bool skips_fault() override;

    const GroupGuard disabled_;
    const std::uint32_t groups_;
    const std::uint64_t calmness_;  // one in so many faults happens
};

/// Returns whether each listed guard has, among `count` seeds, one that fails only without it.
bool are_group_guards_needed(std::uint64_t count);

}  // namespace aerolith::sim

#pragma once

#include "sim/transactions/commit_groups_story.h"

namespace aerolith::sim {

/// A TransactionStory without byzantine mode, in which all transactions are serializable, and many only read.
class SsiStory final : public TransactionStory {
  public:
    explicit SsiStory(std::uint64_t seed, SsiGuard disabled = SsiGuard::kNone);

  private:
    std::unique_ptr<ReplicaNode> make_node(RaftNode id) override;
    void propose() override;
    bool skips_fault() override;

    const SsiGuard disabled_;
    const std::uint64_t calmness_;  // one in so many faults happens
};

/// The workload of SsiStory under the faults and shard moves of a CommitGroupsStory.
class GroupSsiStory final : public CommitGroupsStory {
  public:
    explicit GroupSsiStory(std::uint64_t seed);

  private:
    void propose() override;
};

/// Returns whether each SsiGuard has, among `count` seeds, one that fails only without it.
bool are_ssi_guards_needed(std::uint64_t count);

}  // namespace aerolith::sim

#pragma once

#include "sim/replica/replica_story.h"

namespace aerolith::sim {

/// Simulates nodes with several Raft groups that share one log and one store. The system group creates the
/// others, and clients write to all of them. Nodes also crash while they install a snapshot. Finally every
/// group must converge, and every node must have all acknowledged writes.
class GroupsStory final : public ReplicaStory {
  public:
    explicit GroupsStory(std::uint64_t seed) : ReplicaStory(seed) {}
    ~GroupsStory() override { crash_all(); }
    std::size_t acknowledged() const override {
        return ReplicaStory::acknowledged() + acknowledged_parts_.size();
    }

  protected:
    std::unique_ptr<ReplicaNode> make_node(RaftNode id) override;
    void propose() override;
    void check_content() override;

  private:
    using Part = std::pair<std::uint64_t, std::uint64_t>;  // group, index

    static constexpr std::uint64_t kMaxGroups = 6;

    void propose_group();
    void propose_part();
    std::uint64_t last_group(ReplicaNode& node);

    std::uint64_t last_part_ = 0;
    std::map<Part, std::uint64_t> acknowledged_parts_;  // with its number
    std::set<std::uint64_t> refused_parts_;
};

}  // namespace aerolith::sim

#pragma once

#include "cluster/digests/digest_service.h"
#include "sim/replica/replica_story.h"

namespace aerolith::sim {

/// Simulates nodes that sign digests of their rows under the faults of a ReplicaStory, while shards split and
/// each node collects garbage independently. The digests must never differ. Finally one byte of a row is
/// corrupted on one node, and all nodes must identify that node and the bucket.
class DigestStory final : public ReplicaStory {
  public:
    explicit DigestStory(std::uint64_t seed);
    ~DigestStory() override { crash_all(); }
    std::size_t acknowledged() const override { return acknowledged_; }

  protected:
    std::unique_ptr<ReplicaNode> make_node(RaftNode id) override;
    void propose() override;
    void check_content() override;
    void judge() override;
    bool changes_mode() const override { return false; }

  private:
    class Node;
    class Peers;

    Node& digest_node(RaftNode id);
    DigestOptions options_for(RaftNode id);
    void carry(RaftNode from, RaftNode to, std::string message);
    void write_rows(ReplicaNode& node);
    void split(ReplicaNode& node);
    void collect(ReplicaNode& node);
    /// Returns the next round once all nodes have reported their digests, or nullopt if they fail to.
    std::optional<DigestRound> next_round();
    std::string damage(RaftNode victim);
    void expect_exposed(RaftNode victim, const std::string& key);

    std::uint64_t last_commit_ = 1u << 20;
    std::size_t acknowledged_ = 0;
    std::uint64_t last_shard_ = 2;
    std::shared_ptr<bool> is_splitting_ = std::make_shared<bool>(false);
    RaftNode victim_ = 0;  // the corrupted node; 0 if there is none yet
    std::set<RaftNode> found_out_;
};

}  // namespace aerolith::sim

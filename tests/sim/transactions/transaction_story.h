#pragma once

#include "sim/replica/replica_story.h"
#include "sim/transactions/list_session.h"

namespace aerolith::sim {

/// Simulates clients on every node that append to lists and read them while faults occur. The resulting
/// history must satisfy the isolation level of each transaction.
class TransactionStory : public ReplicaStory {
  public:
    /// If `nodes` is 0, the seed determines the number of nodes.
    explicit TransactionStory(std::uint64_t seed, RaftNode nodes = 0);
    ~TransactionStory() override { crash_all(); }

    std::size_t acknowledged() const override { return world_.acknowledged; }
    const std::map<std::string, int>& errors() const { return world_.errors; }

  protected:
    std::unique_ptr<ReplicaNode> make_node(RaftNode id) override;
    void propose() override {}
    void grow() override;
    void grow(ReplicaNode& node, RaftReplica& replica) override;
    bool is_together(RaftReplica& leader) override;
    bool changes_mode() const override { return false; }
    void quieten() override { world_.quiet = true; }
    void check_content() override;

    /// Checks that a session on each believed node commits a write within a minute. Calls `meanwhile` every 100 ms.
    void check_all_nodes_write(const std::function<void()>& meanwhile = [] {});

    using Lists = Result<std::map<history::Key, history::List>>;
    Lists read_lists(RaftNode id);

    std::size_t part_bytes_;
    ListWorld world_;
    SimPeers peers_;

  private:
    TransactionNode& transaction_node(RaftNode id) {
        return static_cast<TransactionNode&>(node(id));
    }
    bool await_sessions();
    void check_inserted(RaftNode id);

    static constexpr int kSessions = 2;  // at each node

    const std::size_t kept_bytes_;  // of the groups' logs
};

}  // namespace aerolith::sim

#pragma once

#include "sim/transactions/commit_groups_story.h"

namespace aerolith::sim {

/// Simulates an operator who runs random administrative commands under load, and obeys each answer literally: a node is
/// destroyed as soon as its removal has succeeded, and as many nodes crash as the cluster claims to tolerate. All rows
/// must stay available, and the archive must restore them.
class OperatorStory final : public CommitGroupsStory {
  public:
    /// A rule of the server that the story can ignore, to show that its checks detect the consequence.
    enum class Fault : std::uint8_t {
        kNone,
        kEarlyRemoval,     ///< a removal counts as complete once it has been accepted
        kSystemTolerance,  ///< the fault tolerance is that of the system group
    };

    explicit OperatorStory(std::uint64_t seed, Fault fault = Fault::kNone);
    ~OperatorStory() override { crash_all(); }

    /// Returns a failure description with the operator's actions, or an empty string on success.
    std::string run();

  private:
    using Command = std::function<void(ClusterManager&, CancelToken&)>;

    std::unique_ptr<ReplicaNode> make_node(RaftNode id) override;
    void grow(ReplicaNode&, RaftReplica&) override {}
    bool is_believed(RaftNode id) const override { return members_.contains(id); }
    TransactionNode& member(RaftNode id) { return static_cast<TransactionNode&>(node(id)); }
    std::vector<RaftNode> running();
    RaftNode any_of(const std::vector<RaftNode>& nodes) {
        return nodes[random_.below(nodes.size())];
    }
    RaftNode any_member() { return any_of({members_.begin(), members_.end()}); }
    void note(const std::string& action);

    /// Lets time pass under load, and destroys the nodes that have been released meanwhile.
    void work_for(std::uint64_t millis);
    /// Works until `condition` holds, and fails the story if that takes too long.
    void await(std::string_view what, const std::function<bool()>& condition);
    /// Starts the command on a fiber of a random running node. The result is set when the command has ended.
    std::shared_ptr<bool> send(Command command);

    void act();
    void add_node();
    void decommission(RaftNode id);
    void stop_if_allowed();
    void crash_within_tolerance();
    void start_stopped_nodes();
    void check_available();
    void check_no_removed_voter();
    /// Returns whether all members have joined or left, and all groups are healthy.
    bool is_settled();
    void finish();

    const Fault fault_;
    const bool requests_groups_;
    std::set<RaftNode> members_, released_;
    RaftNode last_added_ = 0;
    std::int64_t wall_offset_ = 0;  // microseconds
    std::string actions_;
};

/// Returns whether each OperatorStory::Fault fails one of `count` seeds that passes without it.
bool are_operator_faults_detected(std::uint64_t count);

}  // namespace aerolith::sim

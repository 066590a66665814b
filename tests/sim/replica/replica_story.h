#pragma once

#include "sim/replica/read_checker.h"

namespace aerolith::sim {

/// Simulates a group that one node bootstraps and two or four more join, while clients write and faults that
/// the seed determines occur. The faults then stop, and the group must converge.
class ReplicaStory {
  public:
    explicit ReplicaStory(std::uint64_t seed);
    virtual ~ReplicaStory();

    /// Runs the simulation. Returns a failure description, or an empty string on success.
    std::string run();
    ReadChecker& reads() { return reads_; }
    virtual std::size_t acknowledged() const { return acknowledged_.size(); }
    /// Returns a hash of the run, for checking that a seed replays identically.
    std::uint64_t fingerprint() {
        return random_.next() ^ static_cast<std::uint64_t>(clock_.monotonic_nanos());
    }

  protected:
    virtual std::unique_ptr<ReplicaNode> make_node(RaftNode id);
    /// Proposes a client's write.
    virtual void propose();
    /// Adds a node that is not in the group yet, or promotes one that is.
    virtual void grow();
    /// Makes one membership change towards the full group. `node` is the group's leader.
    virtual void grow(ReplicaNode& node, RaftReplica& replica);
    /// Returns whether, according to the leader, all nodes are voters and have applied the same entries.
    virtual bool is_together();
    virtual bool is_together(RaftReplica& leader);
    /// Checks the nodes' data. Called once all nodes have applied the same entries.
    virtual void check_content();
    /// Stops client activity that would keep the group from converging.
    virtual void quieten() {}
    /// Checks convergence and the final invariants, after the faults have stopped.
    virtual void judge();
    virtual bool checks_leases() const { return true; }
    /// Returns whether the fault that was just drawn is left out.
    virtual bool skips_fault() { return false; }
    /// Returns whether the replication mode may change during the run.
    virtual bool changes_mode() const { return true; }
    /// Returns whether the node's acknowledgement of a write is trusted.
    virtual bool is_believed(RaftNode) const { return true; }
    virtual bool may_fail_to_start(RaftNode) const { return false; }
    /// Returns the answer of `asked` to a request for snapshot data.
    virtual Result<std::string> serve_state(ReplicaNode& asked, RaftNode from,
                                            std::string_view request) {
        return asked.groups().serve_state(from, request);
    }

    void create_nodes();
    void create_and_start_nodes();
    void start(ReplicaNode& node);
    void run_for(std::uint64_t millis);
    void crash_all();
    RaftNode count() const { return count_; }
    void set_count(RaftNode count) { count_ = count; }
    /// propose() is called only while all nodes are in this mode.
    void set_replication(Replication replication) { replication_ = replication; }
    const Replication& replication() const { return replication_; }
    FetchState fetch_for(RaftNode id);
    void fail(std::string what) {
        if (failure_.empty()) failure_ = std::move(what);
    }
    /// Returns whether a check has failed. After a failure, run_for() does not advance the time.
    bool has_failed() const { return !failure_.empty(); }
    const std::string& failure() const { return failure_; }
    /// Returns the progress of each replica of each node, for failure reports.
    std::string where();
    ReplicaNode& node(RaftNode id) { return *nodes_[id - 1]; }
    /// Returns the leader with the highest term that has applied all entries of earlier terms, or nullptr.
    ReplicaNode* leader(std::uint64_t group = kSystemGroup);
    /// Checks that the node has all acknowledged writes and no rejected ones.
    void check_writes(ReplicaNode& node);

    SimClock clock_;
    SeededRandom random_;
    SimScheduler scheduler_;
    SimNetwork network_;

  private:
    struct Write {
        std::uint64_t id;
        Timestamp commit;
    };

    std::vector<RaftNode> others_than(RaftNode id) const;
    void disturb();
    void disturb_network();
    void disturb_mode();
    /// Switches between crash and byzantine mode. Each node restarts in the new mode at a random time, and
    /// nothing is written until all have. REQUIRES: all nodes have caught up.
    void change_mode();
    bool is_changing_mode() const {
        return std::ranges::any_of(
            nodes_, [this](const auto& node) { return node->replication != replication_; });
    }
    bool all_up() const {
        return std::ranges::all_of(nodes_, [](const auto& node) { return node->up(); });
    }
    void follow_mode(ReplicaNode& node);
    /// Returns whether two nodes are in the same replication mode. Nodes in different modes ignore each
    /// other.
    bool are_of_one_mode(RaftNode left, RaftNode right) {
        return node(left).replication == node(right).replication;
    }
    /// Simulates a request between nodes. The response is delayed. It never arrives if either node crashes,
    /// and is an error if the nodes are partitioned.
    void fetch(RaftNode by, RaftNode from, std::string request,
               std::function<void(Result<std::string>)> done);
    void after_a_while(std::function<void()> then);
    /// Checks that at most one node holds a lease, and that this node has seen all acknowledged writes.
    void check_leases();
    void stop_faults();
    void come_together();
    ReplicaNode& some_node() { return *nodes_[random_.below(nodes_.size())]; }

    RaftNode count_;
    std::size_t kept_bytes_;
    Replication replication_;
    bool has_pauses_;
    std::vector<std::unique_ptr<ReplicaNode>> nodes_;
    std::string failure_;
    std::uint64_t last_id_ = 0;
    std::uint64_t last_commit_ = 0;
    std::map<std::uint64_t, Write> acknowledged_;
    std::map<std::uint64_t, Write> refused_;
    Timestamp newest_acknowledged_;
    ReadChecker reads_;
};

}  // namespace aerolith::sim

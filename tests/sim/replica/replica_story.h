#pragma once

#include "sim/replica/read_checker.h"

namespace aerolith::sim {

/// One node founds a group, two or four more join it while clients write, under faults that the
/// seed draws; then the faults stop, and everything has to come together.
class ReplicaStory {
  public:
    explicit ReplicaStory(std::uint64_t seed);
    virtual ~ReplicaStory();

    /// What is wrong, or nothing.
    std::string run();
    ReadChecker& reads() { return reads_; }
    virtual std::size_t acknowledged() const { return acknowledged_.size(); }
    /// Differs as soon as two runs differ anywhere.
    std::uint64_t fingerprint() {
        return random_.next() ^ static_cast<std::uint64_t>(clock_.monotonic_nanos());
    }

  protected:
    virtual std::unique_ptr<ReplicaNode> make_node(RaftNode id);
    /// Somebody wants to write something.
    virtual void propose();
    /// Adds a node that is not in the group yet, or promotes one that is.
    virtual void grow();
    /// One step nearer to a group with all its members; `node` leads it.
    virtual void grow(ReplicaNode& node, RaftReplica& replica);
    /// All nodes are voters and have applied the same, as the leader knows.
    virtual bool is_together();
    virtual bool is_together(RaftReplica& leader);
    /// Once all nodes have applied the same.
    virtual void check_content();
    /// Whoever waits for it must not prevent that.
    virtual void quieten() {}
    /// The faults have stopped: what has to come about, and what has to hold then.
    virtual void judge();
    virtual bool checks_leases() const { return true; }
    /// Returns whether the fault that was just drawn is left out.
    virtual bool skips_fault() { return false; }
    /// Whether the mode of replication may change on the way.
    virtual bool changes_mode() const { return true; }
    /// Whether nothing happens when nobody proposes.
    virtual bool comes_to_rest() const { return rest_after_ != 0; }
    /// Whose word for a write counts.
    virtual bool is_believed(RaftNode) const { return true; }
    virtual bool may_fail_to_start(RaftNode) const { return false; }

    void start(ReplicaNode& node);
    void run_for(std::uint64_t millis);
    void crash_all();
    RaftNode count() const { return count_; }
    void set_count(RaftNode count) { count_ = count; }
    /// propose() is called only while all nodes are in this mode.
    void set_replication(Replication replication) { replication_ = replication; }
    FetchState fetch_for(RaftNode id);
    void fail(std::string what) {
        if (failure_.empty()) failure_ = std::move(what);
    }
    /// Once it has, run_for() lets no time pass.
    bool has_failed() const { return !failure_.empty(); }
    /// How far each replica of each node is.
    std::string where();
    ReplicaNode& node(RaftNode id) { return *nodes_[id - 1]; }
    /// Who has applied whatever was committed before it led.
    ReplicaNode* leader(std::uint64_t group = kSystemGroup);
    /// What was acknowledged is there, what was refused is not.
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
    /// When all nodes have all there is. Each starts in the new mode whenever it gets around to it;
    /// until then nothing is written.
    void change_mode();
    bool is_changing_mode() const {
        return std::ranges::any_of(
            nodes_, [this](const auto& node) { return node->replication != replication_; });
    }
    bool all_up() const {
        return std::ranges::all_of(nodes_, [](const auto& node) { return node->up(); });
    }
    void follow_mode(ReplicaNode& node);
    /// Nodes of different modes do not listen to each other.
    bool are_of_one_mode(RaftNode left, RaftNode right) {
        return node(left).replication == node(right).replication;
    }
    /// Answers come late; not at all when one of the two crashes, an error when they are cut off.
    void fetch(RaftNode by, RaftNode from, std::string request,
               std::function<void(Result<std::string>)> done);
    void after_a_while(std::function<void()> then);
    /// Whoever has a lease has seen everything that was acknowledged, and is the only one.
    void check_leases();
    void stop_faults();
    void come_together();
    /// Where nothing happens all rest, and the leader is still the leader when something does.
    void rest_and_wake();
    ReplicaNode& some_node() { return *nodes_[random_.below(nodes_.size())]; }

    RaftNode count_;
    std::size_t kept_bytes_;
    Replication replication_;
    RaftMillis rest_after_;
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

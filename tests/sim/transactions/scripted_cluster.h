#pragma once

#include "sim/replica/replica_story.h"
#include "sim/transactions/transaction_node.h"
#include "txn/protocol/group_messages.h"

namespace aerolith::sim {

/// A simulated cluster with commit groups, in which a script starts every transaction and causes every fault. Scripts
/// wait for conditions and select messages by their kind, so they do not depend on the schedule. Once a step has failed,
/// failure() is set and the later steps do nothing.
class ScriptedCluster final : public ReplicaStory {
  public:
    static constexpr std::uint32_t kTable = 20'000;
    using Message = SimPeers::Message;
    using Filter = std::function<bool(const Message&)>;
    using Body = std::function<Status(Transaction&)>;
    /// The result of a transaction's body, once it has returned.
    using Task = std::shared_ptr<std::optional<Status>>;

    /// Starts the nodes, and gives each commit group a shard of kTable. Node 1 leads the system group. If set,
    /// `customize` changes the options of each node before its first start.
    ScriptedCluster(std::uint64_t seed, RaftNode nodes, std::uint32_t groups,
                    GroupGuard disabled = GroupGuard::kNone,
                    ReplicationMode mode = ReplicationMode::kCrash,
                    std::function<void(TransactionNode&)> customize = {});
    ~ScriptedCluster() override;

    using ReplicaStory::fail, ReplicaStory::failure, ReplicaStory::leader, ReplicaStory::run_for;
    TransactionNode& at(RaftNode id) { return static_cast<TransactionNode&>(node(id)); }
    SimNetwork& network() { return network_; }
    SimClock& clock() { return clock_; }
    SimScheduler& scheduler() { return scheduler_; }
    Random& random() { return random_; }
    /// Returns a key that `group` owns.
    std::string key_in(GroupId group, std::uint64_t row = 0) {
        return shards_[group] + std::to_string(row) + '.';  // Keys must be prefix-free.
    }
    std::vector<RaftNode> voters_of(GroupId group);

    /// Runs the simulation until `condition` holds. Fails the script if that takes a minute.
    void run_until(std::string_view what, const std::function<bool()>& condition);
    /// Crashes the node if it is running, and starts it again.
    void restart(RaftNode id) {
        if (node(id).up()) node(id).crash();
        start(node(id));
    }
    /// Crashes all nodes, and starts them in another mode.
    void restart_in_mode(ReplicationMode mode);
    /// Ends the node for good.
    void lose(RaftNode id) { node(id).crash(); }
    /// Makes every message take exactly this long, and computation almost no time.
    void fix_delay(std::uint64_t millis);
    void move_leader(GroupId group, RaftNode to);
    /// Waits until a leader of the commit group serves requests.
    void await_leader(GroupId group);
    /// Starts `body` in a READ COMMITTED transaction, which is rolled back unless `body` commits.
    Task spawn(RaftNode gateway, Body body);
    /// Like spawn(), but runs `body` so many times in one session, each time in a transaction of its own.
    Task spawn_repeated(RaftNode gateway, std::uint64_t times, Body body);
    /// Waits for the task, and returns whether it has succeeded.
    bool join(const Task& task);
    /// Runs `body`, and fails the script unless it succeeds.
    void must(RaftNode gateway, Body body);
    /// Commits `row` under each of these keys of group_decisions.h without any check, as a faulty gateway can. Returns the
    /// commit timestamp.
    Timestamp insert_decisions(RaftNode gateway, const std::vector<std::string>& keys,
                               const std::string& row);

    /// Until release(), delays the matching requests and replies, and drops the matching one-way messages.
    void hold(Filter filter) { holds_ = std::move(filter); }
    void await_held() {
        run_until("a held message", [this] { return held_ > 0; });
    }
    void release() { holds_ = nullptr; }
    /// If set, sees each message other than Raft's.
    std::function<void(const Message&)> observe;
    /// If set, can change each node's answers to requests for snapshots.
    std::function<void(RaftNode source, std::string& answer)> alter_snapshot;

    static bool is(const Message& message, Message::Kind kind, GroupMessage request);
    static bool is(const Message& message, Message::Kind kind, LeaderRequest request);

    // --- Statements, for the body of a transaction. A row is a counter, and a missing row counts as 0.
    static Result<int> get(Transaction& transaction, const Snapshot& snapshot,
                           std::string_view key);
    /// Reads by primary key, as a point statement if possible.
    static Result<int> select(Transaction& transaction, std::string_view key);
    /// Updates by primary key, as a point statement if possible.
    static Status increment(Transaction& transaction, std::string_view key);
    /// Returns a body that increments the rows and commits.
    static Body update(std::vector<std::string> keys);
    /// Increments an existing row as an UPDATE does that keeps the keys.
    static Status update_in_place(Transaction& transaction, const std::string& key);
    static void pass_simulated_time(std::chrono::milliseconds duration);

  private:
    std::unique_ptr<ReplicaNode> make_node(RaftNode id) override;
    using ReplicaStory::grow;
    void grow(ReplicaNode& node, RaftReplica& replica) override;
    bool checks_leases() const override { return false; }
    Result<std::string> serve_state(ReplicaNode& asked, RaftNode from,
                                    std::string_view request) override;
    void settle_members();
    void create_shards();

    const GroupLayout layout_;
    const GroupGuard disabled_;
    const std::function<void(TransactionNode&)> customize_;
    SimPeers peers_;
    std::map<GroupId, std::string> shards_;  // the first keys
    Filter holds_;
    std::size_t held_ = 0;
};

}  // namespace aerolith::sim

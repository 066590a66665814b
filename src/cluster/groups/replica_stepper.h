#pragma once

#include <set>

#include "cluster/replica/raft_replica.h"

namespace aerolith {

/// Runs the event loops of several Raft replicas on one background service, with group commit across them. In each
/// iteration (a *turn*), every ready replica runs until it needs a log write; one append and one sync serve them all;
/// then they continue. Their frames to the same node are combined into one message.
class ReplicaStepper {
  public:
    using Send = RaftReplica::Send;

    ReplicaStepper(std::string name, LogStore& log, Runtime& runtime,
                   std::chrono::microseconds poll, Send send);

    /// Starts running the replica's event loop. Thread-safe.
    void add(RaftReplica& replica);
    /// Removes the replica, whose event loop does not run after this returns. Thread-safe, but must not be called from
    /// the event loop of a replica.
    void remove(RaftReplica& replica);
    /// Queues a frame for the next message to node `to`. REQUIRES: called from a replica's event loop.
    void send(RaftNode to, std::uint64_t group, std::string_view frame);
    /// Stops the service. No replica's event loop runs afterwards.
    void stop() { service_.reset(); }

  private:
    /// Resolution of the replicas' timers.
    static constexpr std::chrono::milliseconds kTick{10};
    static constexpr std::size_t kMessageBytes = 1u << 20;

    struct Entry {
        explicit Entry(RaftReplica& replica) : replica(&replica), group(replica.group()) {}
        RaftReplica* replica;  // under turn_mutex_; nullptr once removed
        const std::uint64_t group;
        std::int64_t due = INT64_MAX;  // under turn_mutex_
        bool in_turn = false;          // under turn_mutex_
        std::atomic<bool> is_ready{false};
    };
    using EntryPtr = std::shared_ptr<Entry>;

    void wake(const EntryPtr& entry);
    /// Runs a nested event loop iteration for a replica that is busy applying a large transaction.
    void take_turn(const EntryPtr& entry);
    bool step();
    std::chrono::nanoseconds time_to_next_timer();
    std::vector<EntryPtr> take_ready();
    static std::vector<RaftReplica*> replicas_of(const std::vector<EntryPtr>& turn);
    static void join(EntryPtr entry, std::vector<EntryPtr>& turn);
    /// Writes the replicas' pending records. Returns false if that fails, as on a full disk, and must be retried.
    bool write(const std::vector<EntryPtr>& turn);
    void schedule(const EntryPtr& entry, std::int64_t due);
    void flush(RaftNode to, std::string& message);
    void flush();

    LogStore& log_;
    Clock& clock_;
    Send send_;

    std::mutex turn_mutex_;  // lock before mutex_
    // Under turn_mutex_.
    std::map<std::uint64_t, EntryPtr> entries_;
    std::set<std::tuple<std::int64_t, std::uint64_t, EntryPtr>> timers_;
    std::vector<EntryPtr> blocked_;  // replicas whose log write failed and must be retried
    std::map<RaftNode, std::string> outbox_;

    std::mutex mutex_;
    std::vector<EntryPtr> ready_;  // under mutex_
    std::vector<EntryPtr> added_;  // under mutex_
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith

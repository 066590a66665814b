#pragma once

#include "cluster/replica/raft_replica.h"
#include "cluster/rpc/state_sender.h"

namespace aerolith {

/// Announces each Raft group's leader and members to the nodes outside the group, which must be able to route requests
/// to it. Only one thread may call run(); the other methods are thread-safe.
// Message: { group(u64) term(u64) configuration(u32 size, bytes: see encode_configuration()) }*
class LeaderAnnouncer {
  public:
    using Replicas = std::vector<std::shared_ptr<RaftReplica>>;

    explicit LeaderAnnouncer(FindReplica find) : find_(std::move(find)) {}

    /// Sends announcements for the groups that this node leads. Call frequently. `replicas` must start with the system
    /// group.
    void run(const Replicas& replicas, std::int64_t now, const StateSender::Send& send);
    /// Makes run() repeat its announcements to `node`.
    void invalidate(RaftNode node) { sender_.invalidate(node); }
    /// Delivers the announcements received from leader `from` to the local replicas.
    void receive(RaftNode from, std::string_view news);
    /// Delivers the last announcements of each leader to the replicas that have been created since they arrived.
    void deliver_again();

  private:
    static constexpr std::int64_t kLookNanos = 200'000'000;

    Status deliver(RaftNode from, std::string_view news);

    const FindReplica find_;
    StateSender sender_{std::chrono::milliseconds(250)};
    std::int64_t look_at_ = 0;
    std::mutex mutex_;
    std::map<RaftNode, std::string> received_;  // under mutex_
};

}  // namespace aerolith

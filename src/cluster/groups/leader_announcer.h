#pragma once

#include "cluster/replica/raft_replica.h"

namespace aerolith {

/// Announces each Raft group's leader and members to the nodes outside the group, which must be able to route requests
/// to it. Only one thread may call run(); any thread may call hear().
// Message: { group(u64) term(u64) configuration(u32 size, bytes: see encode_configuration()) }*
class LeaderAnnouncer {
  public:
    using Replicas = std::vector<std::shared_ptr<RaftReplica>>;
    using Send = std::function<void(RaftNode to, const std::string& news)>;

    /// Sends announcements for the groups that this node leads: changes promptly, and everything once per second. Call
    /// frequently. `replicas` must start with the system group.
    void run(const Replicas& replicas, std::int64_t now, const Send& send);
    /// Delivers the announcements received from leader `from` to the local replicas.
    static Status hear(RaftNode from, std::string_view news, const FindReplica& find);

  private:
    static constexpr std::int64_t kLookNanos = 200'000'000;
    static constexpr std::int64_t kAgainNanos = 1'000'000'000;

    std::int64_t look_at_ = 0;
    std::int64_t again_at_ = 0;
    std::map<RaftNode, std::string> announced_;
};

}  // namespace aerolith

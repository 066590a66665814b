#pragma once

#include "runtime/jobs.h"
#include "txn/gateway/group_client.h"
#include "txn/group_leader/group_leader.h"

namespace aerolith {

struct CommitGroupsHost;

/// Hands over the keys of one group that the shard map assigns to other groups, for as long as this node leads the
/// group. It has no durable state of its own. Not thread-safe.
class ShardMover {
  public:
    ShardMover(const CommitGroupsHost& host, GroupClient& client,
               std::shared_ptr<GroupLeader> leader)
        : host_(host), client_(client), leader_(std::move(leader)) {}

    bool is_current() const { return leader_->is_current(); }
    /// Returns whether the last pass over the keys has found none to move.
    bool is_idle() const { return is_idle_; }
    /// Makes at most one handover. Returns whether the next may follow without a pause.
    Result<bool> step(CancelToken& cancel);

  private:
    /// Returns whether a dropped index is small, and the shard map assigns it to another group of the same policy.
    bool moves_although_dropped(const KeySpan& index, const GroupDirectory& directory);
    /// Returns the keys that may move now, which excludes the other dropped indexes.
    Result<SpanSet> movable_keys();
    /// Returns whether keys may be released to the group now.
    Result<bool> is_ready(GroupId recipient, CancelToken& cancel);
    /// Hands over a leading part of `keys`, which begin in `shard`; see GroupLeader::release() for `others`.
    Result<bool> move(const Shard& shard, const KeySpan& keys, const SpanSet& others,
                      CancelToken& cancel);
    /// Completes the handover of the outgoing keys, if there are any. Returns the number of their row versions.
    Result<std::size_t> deliver(CancelToken& cancel);
    void finish_jobs(const SpanSet& movable);

    const CommitGroupsHost& host_;
    GroupClient& client_;
    const std::shared_ptr<GroupLeader> leader_;
    std::shared_ptr<const std::vector<Shard>> shards_;
    std::string position_;  // of the current pass over the keys
    Deadline next_pass_{0};
    bool is_idle_ = false;
    std::optional<std::uint64_t>
        recalled_for_;  // the last handover that has ended the catalog leases
    // After a failover, transactions need time to acquire their locks again.
    const Deadline first_pass_ = Deadline::after(kGroupWaitSlice);
    std::set<GroupId>
        announced_;  // added groups whose creation precedes a commit of the system group
    std::map<ShardId, Job> jobs_;
    std::map<std::uint32_t, Deadline> purged_sources_;  // of clones, and when their keys may move
};

}  // namespace aerolith

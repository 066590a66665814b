#pragma once

#include "txn/gateway/leader_client.h"
#include "txn/group_leader/group_leader.h"
#include "txn/placement/write_load.h"

namespace aerolith {

/// Gets the commit timestamps for all groups that this node leads, with one request to the oracle at a time. The commits
/// that arrive meanwhile share the next request. Thread-safe.
class CommitStamper {
  public:
    struct Host {
        LeaderClient& system;
        WriteLoad& load;
        GroupGuard disabled;
        std::function<std::vector<std::shared_ptr<GroupLeader>>()> leaders;
        std::function<void()> wake;  ///< schedules run_in_background(); must not block
    };
    explicit CommitStamper(Host host) : host_(std::move(host)) {}

    /// Stamps the marked commits on the calling fiber, which saves two thread switches. Leaves them to
    /// run_in_background() if a request is in flight, or if the oracle is slow. REQUIRES: no mutex is held.
    void run_here();
    /// Stamps the marked commits, and withdraws them if the oracle fails. Returns whether there were any.
    bool run_in_background(CancelToken& stopping);

  private:
    /// Makes the caller the only user of `batch_` until release(). If it returns false, the current user calls Host::wake.
    bool try_acquire();
    void release();
    void add_marked();
    /// Fills `batch_` and `request_`, unless an earlier attempt has left them. Returns whether there is a commit.
    bool prepare_batch();
    Result<IssueTimestampsAnswer> ask_oracle(CancelToken& cancel);
    void finish_batch(Result<IssueTimestampsAnswer> answer);

    const Host host_;
    /// The calls of try_acquire() since the last release().
    std::atomic<std::uint64_t> requests_{0};
    std::vector<std::pair<std::shared_ptr<GroupLeader>, PendingCommitPtr>> batch_;
    IssueTimestampsRequest request_;
};

}  // namespace aerolith

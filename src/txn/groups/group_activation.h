#pragma once

#include <atomic>
#include <functional>
#include <mutex>

#include "runtime/jobs.h"
#include "txn/groups/group_client.h"

namespace aerolith {

class CommitGroups;
class LockOwner;
struct CommitGroupsHost;

/// A node's part in the online activation of commit groups; see docs/internals/group-activation.md. Thread-safe.
///
/// An *early* transaction has locked rows before its node applied the activation, and so only in the system group.
/// During the *transition*, until these transactions have ended, all row locks are also acquired in the system group.
class GroupActivation {
  public:
    /// Makes the node's other components use the groups. Must not block.
    using Publish = std::function<void(CommitGroups&)>;
    /// `requested` is the value of --commit-groups.
    GroupActivation(CommitGroups& groups, std::uint32_t requested, Publish publish);

    /// Starts the background work, which includes that of the groups once they are active.
    void start();
    /// REQUIRES: the LeaderClient has been stopped.
    void stop();
    /// Switches this node to commit groups if its store has them. Call it whenever the shard map may have changed, and
    /// before a later commit becomes visible.
    Status follow_store();
    /// Makes the leader activate commit groups, and keep at least `count` of them. Fails with 57P03 without a leader.
    Status request(std::uint32_t count, CancelToken& cancel);

    /// Returns false once this node knows that the transition has ended.
    bool is_in_transition() const { return is_in_transition_; }
    /// Returns whether the owner's transaction is early. REQUIRES: the groups are active on this node.
    bool is_early(const LockOwner& owner);
    /// Returns whether this node has activated the groups, and has no early transaction.
    bool is_ready();
    /// Must precede a commit. Keeps the transition from ending before an early transaction does. Fails with 40001 if
    /// it has ended while this node was unreachable.
    Status protect_commit(LockOwner& owner, CancelToken& cancel);

  private:
    /// REQUIRES: mutex_ is held.
    void start_service();
    Status step();
    bool are_all_nodes_ready();
    /// Commits the end of the transition, unless an early transaction is prepared or committing.
    Status end_transition();

    CommitGroups& groups_;
    const CommitGroupsHost& host_;
    const Publish publish_;
    std::atomic<bool> is_in_transition_{true};
    CancelToken stopping_;
    // Used by step()
    std::uint32_t requested_;
    std::optional<Job> job_;

    std::mutex mutex_;
    bool is_active_ = false, is_running_ = false;
    std::unique_ptr<Service> service_;
};

/// Returns whether the transition to commit groups has ended at or before `visible`.
Result<bool> has_transition_ended(MvccStore& store, Timestamp visible);

}  // namespace aerolith

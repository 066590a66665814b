#pragma once

#include "storage/encoding/key_hash.h"
#include "txn/gateway/commit_groups.h"
#include "txn/gateway/lease_demand.h"
#include "txn/gateway/locked_row_cache.h"

namespace aerolith {

/// The row locks of one transaction in the commit groups, as its gateway knows them. Destroying it releases them.
/// Only report() and recall() are thread-safe.
class GroupLocks {
  public:
    GroupLocks(CommitGroups& groups, LockOwner& owner, CancelToken& cancel)
        : groups_(groups), owner_(owner), cancel_(cancel), id_(groups.begin_transaction(*this)) {}
    ~GroupLocks();
    GroupLocks(const GroupLocks&) = delete;

    // The replies to the next two methods fill rows(). `since` is the transaction's snapshot, if it has one.
    /// Like LockManager::acquire(). Fails with 40001 if earlier locks in the key's group were lost.
    Result<LockOutcome> acquire(const KeyLock& lock, WaitPolicy policy, Timestamp since);
    /// Like LockManager::lock_ahead(), with one request to each group. With `if_unchanged`, it also stops at the first
    /// key that has no live row, or one that is newer than `since`.
    std::size_t acquire_available(std::span<const KeyLock> locks, Timestamp since,
                                  bool if_unchanged = false);
    LockedRowCache& rows() { return rows_; }
    /// Returns whether the key is locked in `mode` or a stronger one. May return false for the older locks of a large
    /// transaction.
    bool holds(std::string_view key, RowLockMode mode) const;
    /// Returns the timestamp of the key's newest version if a lock keeps that from changing; 0 if it is unknown.
    Timestamp locked_version(std::string_view key) const;
    std::size_t position() const { return order_.size(); }
    void release_after(std::size_t position);

    // --- For the commit
    GlobalTransactionId id() const { return id_; }
    /// Returns the time since the transaction's first request for a row lock, or else since the start of its commit.
    std::chrono::nanoseconds age() const {
        return std::chrono::nanoseconds(current_clock().monotonic_nanos() - began_);
    }
    std::vector<GroupId> locked_groups() const;
    /// Returns the locks for a request to the group, which ends the lease there.
    HeldKeyLocks held_in(GroupId group);
    /// Returns the first `limit` of the conditions that are for locks in `group`. May omit the older locks of a large
    /// transaction.
    std::vector<LockCondition> named_in(GroupId group, const std::vector<LockCondition>& conditions,
                                        std::size_t limit) const;
    /// Acquires the locks again at a leader that does not have them. Fails with 40001 if that is not safe.
    Status relock(GroupId group);
    /// Fails with 40001 if a lock was lost. For a transaction without writes, on which no group votes.
    Status confirm();
    /// Records that the outcome of the commit releases the locks in `group`.
    void hand_over(GroupId group) { handed_over_.insert(group); }
    /// Records the attempt whose votes are about to be requested.
    void add_attempt(const CommitId& id);

    /// Returns the locks in `group` for a new leader, or nullopt if there are none. Grants that are still under way are
    /// requested again.
    std::optional<ReportLocks::Claim> report(GroupId group, LockBudget& budget);
    /// Answers RecallLease.
    LeasedKeyLocks recall(GroupId group, std::uint64_t lease);

  private:
    struct Held {
        KeyLock lock;
        Timestamp version;
        Held* earlier = nullptr;  // the previous lock on the same key
    };
    /// The last lease in a group. It is kept until the leader has answered a later request.
    struct Lease {
        KeyLease granted;
        Timestamp time;  // of the grant
        LeasedKeyLocks returned;
        std::size_t bytes = 0;  // memory_of() its locks
        bool is_active = false;
    };
    struct InGroup {
        KeyLockRanges evicted;  // the locks that precede `held`
        std::deque<Held> held;
        LockToken token;
        Timestamp since;  // see ReportLocks::Claim
        Lease lease;

        std::size_t count() const { return evicted.count + held.size(); }
    };
    /// Evicts the oldest locks if memory is short. Their leaders keep them, but relock() is no longer possible.
    void bound_memory();
    /// Returns the newest lock on the key, or nullptr.
    Held* newest_lock(std::string_view key) const;
    void unindex(const Held& held);
    /// With `since`, the request asks for the locked rows.
    LockKeys new_request(GroupId group, std::optional<Timestamp> since = std::nullopt);
    Result<LockKeys::Answer> ask(GroupId group, const LockKeys& request);
    /// Like acquire_available(), without the leases.
    std::size_t request_available(std::span<const KeyLock> locks, Timestamp since,
                                  bool if_unchanged);
    /// Changes `group` if the key has moved.
    Result<LockOutcome> await_lock(GroupId& group, const KeyLock& lock, bool queues,
                                   Timestamp since);
    /// The state of the gateway just before it sends a request.
    struct Sent {
        std::uint64_t reports;
        Timestamp visible;
    };
    Sent sending() const { return {reports_, groups_.host().system.visible()}; }
    /// Records the lock at `index`, and moves its row out of `answer`. Returns false if the grant may be from a leader
    /// whose successor has not been told of it.
    [[nodiscard]] bool record(GroupId group, const LockKeys& request, LockKeys::Answer& answer,
                              std::size_t index, Sent sent);
    /// Adds a granted lock, and caches its row. `visible` is from before the grant. REQUIRES: mutex_ is held.
    void add(GroupId group, Held granted, std::optional<PrefetchedVersions::Version> row,
             Timestamp visible);

    // --- group_locks_leases.cpp
    /// Sets LockKeys::lease_indexes.
    void request_lease(GroupId group, LockKeys& request);
    /// Starts to use the lease in the answer, if there is one. REQUIRES: all locks of the answer are recorded.
    void accept_lease(GroupId group, const LockKeys& request, LockKeys::Answer& answer, Sent sent);
    /// Grants the lock on this node, if a lease covers it. For `if_unchanged`, see acquire_available().
    bool grant_leased(const KeyLock& lock, Timestamp since, bool if_unchanged);

    /// Returns whether the client of one of the transactions is known to be still waiting.
    bool is_any_running(std::span<const GlobalTransactionId> transactions);
    /// Makes the leaders release the locks, and withdraw the requests, that this object has no record of.
    void release_unrecorded(const std::set<GroupId>& groups);
    /// Runs LockTable::check_remote_wait() at the system group's leader. Returns false if that does not answer.
    Result<bool> check_deadlock(bool may_abort);

    CommitGroups& groups_;
    LockOwner& owner_;
    CancelToken& cancel_;
    const std::int64_t began_ = current_clock().monotonic_nanos();
    std::size_t bytes_ = 0;             // memory_of() the locks in all InGroup::held
    std::vector<std::uint16_t> order_;  // the group of each lock, oldest first
    std::size_t evicted_ = 0;           // how many leading locks of order_ are not in memory
    boost::unordered_flat_map<std::string_view, Held*, KeyHash>
        by_key_;  // the newest lock on each key
    std::set<GroupId> handed_over_;
    LockedRowCache rows_;
    std::map<GroupId, LeaseDemand> demands_;

    /// Held by report(), and by the transaction while it changes the fields below.
    std::mutex mutex_;
    std::map<GroupId, InGroup> locks_;
    std::vector<CommitId> attempts_;
    std::uint64_t last_recalled_ = 0;  // no lease up to this number may be used
    std::atomic<std::uint64_t> last_request_{0}, reports_{0};
    const GlobalTransactionId id_;  // last, because its initialization publishes this object
};

}  // namespace aerolith

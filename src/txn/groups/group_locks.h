#pragma once

#include "txn/groups/commit_groups.h"

namespace aerolith {

/// The row locks of one transaction in the commit groups, as its gateway knows them. Destroying it releases them. Not
/// thread-safe.
class GroupLocks {
  public:
    GroupLocks(CommitGroups& groups, LockOwner& owner, CancelToken& cancel)
        : groups_(groups), owner_(owner), cancel_(cancel), id_(groups.begin_transaction()) {}
    ~GroupLocks();
    GroupLocks(const GroupLocks&) = delete;

    /// Like LockManager::acquire(). Fails with 40001 if earlier locks in the key's group were lost.
    Result<LockOutcome> acquire(const KeyLock& lock, WaitPolicy policy);
    /// Like LockManager::lock_ahead(), with one request to each group.
    std::size_t acquire_available(std::span<const KeyLock> locks);
    /// Implements Transaction::lock_if_unchanged(). Returns the row, or nullopt if this call has not locked it.
    Result<std::optional<std::string>> acquire_and_read(const KeyLock& lock, Timestamp snapshot);
    /// Returns whether the key is locked in `mode` or a stronger one. May return false for the older locks of a large
    /// transaction.
    bool holds(std::string_view key, RowLockMode mode) const;
    /// Returns the timestamp of the key's newest version if a lock keeps that from changing; 0 if it is unknown.
    Timestamp locked_version(std::string_view key) const;
    std::size_t position() const { return order_.size(); }
    void release_after(std::size_t position);

    // --- For the commit
    GlobalTransactionId id() const { return id_; }
    std::vector<GroupId> locked_groups() const;
    HeldKeyLocks held_in(GroupId group);
    /// Acquires the locks again at a leader that does not have them. Fails with 40001 if that is not safe.
    Status relock(GroupId group);
    /// Fails with 40001 if a lock was lost. For a transaction without writes, on which no group votes.
    Status confirm();
    /// Records that the outcome of the commit releases the locks in `group`.
    void hand_over(GroupId group) { handed_over_.insert(group); }

  private:
    struct Held {
        KeyLock lock;
        Timestamp version;
    };
    /// Evicts the oldest locks if memory is short. Their leaders keep them, but relock() is no longer possible.
    void bound_memory();
    void unindex(const Held& held);
    LockKeys new_request(GroupId group);
    Result<LockKeys::Answer> ask(GroupId group, const LockKeys& request);
    /// Changes `group` if the key has moved.
    Result<LockOutcome> await_lock(GroupId& group, const KeyLock& lock, bool queues);
    void record(GroupId group, const LockKeys& request, const LockKeys::Answer& answer,
                std::size_t index);
    /// Makes the leaders release the locks, and withdraw the requests, that this object has no record of.
    void release_unrecorded(const std::set<GroupId>& groups);
    /// Runs LockTable::check_remote_wait() at the system group's leader. Returns false if that does not answer.
    Result<bool> check_deadlock(bool may_abort);

    CommitGroups& groups_;
    LockOwner& owner_;
    CancelToken& cancel_;
    const GlobalTransactionId id_;
    std::uint64_t last_request_ = 0;
    std::map<GroupId, std::deque<Held>> held_;
    std::map<GroupId, std::size_t> evicted_;  // the number of locks that precede those in held_
    std::size_t bytes_ = 0;                   // memory_of() the locks in held_
    std::vector<std::uint16_t> order_;        // the group of each lock, oldest first
    std::unordered_multimap<std::string_view, const Held*> by_key_;
    std::map<GroupId, LockToken> tokens_;
    std::set<GroupId> handed_over_;
};

}  // namespace aerolith

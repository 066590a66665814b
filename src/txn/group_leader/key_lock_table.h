#pragma once

#include <boost/container/flat_set.hpp>
#include <boost/container/small_vector.hpp>
#include <boost/unordered/unordered_flat_map.hpp>
#include <map>

#include "runtime/wait.h"
#include "storage/encoding/key_hash.h"
#include "txn/group_leader/index_leases.h"
#include "txn/group_leader/spilled_key_locks.h"

namespace aerolith {

/// The row locks of one commit group. Unlike in a LockTable, no fiber owns a wait: a request stays queued between the
/// calls of its gateway. Not thread-safe.
class KeyLockTable {
  public:
    struct Holder {
        GlobalTransactionId id;
        std::int32_t process_id = 0;
        std::uint32_t transaction_id = 0;
        std::uint64_t request = 0;  ///< the newest LockKeys::number
        KeyLockRanges spilled;      ///< the locks that precede `locks`
        std::shared_ptr<KeyLockFile>
            file;                 ///< the keys of the spilled locks that are not `escalated`
        KeyLockRanges escalated;  ///< the leading spilled locks, whose file is at an earlier leader
        std::optional<std::size_t>
            spilling;  ///< while `file` is written, the next value of spilled.count
        std::vector<KeyLock> locks;
        std::size_t bytes = 0;                              ///< memory_of() the `locks`
        boost::container::flat_set<std::uint32_t> indexes;  ///< in which it has had locks
        std::uint64_t last_lease = 0;  ///< the newest LockKeys::number that has requested one
        LockToken token;
        std::optional<KeyLock> awaited;
        std::shared_ptr<Event> wakeup;  ///< set when `awaited` is granted or withdrawn
        std::uint64_t arrival = 0;      ///< orders the waiting requests
        bool has_waited = false;
        bool is_committing = false;  ///< only the outcome of the commit releases the locks
        Deadline check_at;           ///< when to check that the transaction still runs

        std::size_t count() const { return spilled.count + locks.size(); }
        bool has(const HeldKeyLocks& held) const {
            return held.count == 0 || (held.count <= count() && held.token == token);
        }
    };

    /// Sets LockToken::leader. Call it first.
    void set_leader(RaftIndex index) { last_token_.leader = index; }
    /// Returns the transaction's locks, which are initially none. The reference is valid until remove().
    Holder& holder(GlobalTransactionId id);
    const std::map<GlobalTransactionId, Holder>& holders() const { return holders_; }
    /// Returns the other holders of conflicting locks.
    std::vector<const Holder*> conflicts(const Holder& holder, const KeyLock& lock) const;
    /// Grants the lock without checking for conflicts.
    void grant(Holder& holder, KeyLock lock);
    /// Grants locks from the log or an earlier leader, without checking for conflicts. REQUIRES: the holder has none.
    void restore(Holder& holder, const KeyLockRanges& spilled, std::span<const KeyLock> locks);
    /// Removes the holder's first `count` locks from memory. REQUIRES: they are in its file.
    void evict(Holder& holder, std::size_t count);
    /// Deletes all files, which escalates the spilled locks.
    void close_files();
    /// REQUIRES: the lock has conflicts, and the holder is not queued.
    void enqueue(Holder& holder, const KeyLock& lock);
    /// Withdraws the holder's queued request, and releases all but its first `count` locks.
    void truncate(Holder& holder, std::size_t count);
    void remove(GlobalTransactionId id);
    IndexLeases& leases() { return leases_; }
    const IndexLeases& leases() const { return leases_; }
    /// Returns whether another transaction may hold or await a lock in the index.
    bool is_used_by_others(std::uint32_t index, const Holder& holder) const;
    /// Ends the holder's lease, if it has one, and grants the `returned` locks if they belong to that lease.
    void end_lease(Holder& holder, const LeasedKeyLocks& returned);
    /// Omits committing transactions and the waits for them, because their clients may have the outcome already.
    ListKeyLocks::Answer list(bool only_waiting) const;

  private:
    struct Row {
        boost::container::small_vector<std::pair<const Holder*, RowLockMode>, 1> grants;
        std::vector<Holder*> queue;
        bool is_unused() const { return grants.empty() && queue.empty(); }
    };
    void revoke(Holder& holder, const KeyLock& lock);
    void erase_if_unused(const std::string& key);
    void truncate_spilled(Holder& holder, std::size_t count);
    void grant_waiters(const std::string& key);

    LockToken last_token_;
    std::map<GlobalTransactionId, Holder> holders_;
    boost::unordered_flat_map<std::string, Row, KeyHash> rows_;
    std::vector<const Holder*> with_spilled_;
    IndexLeases leases_;
    std::uint64_t arrivals_ = 0;
};

}  // namespace aerolith

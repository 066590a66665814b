#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "common/result.h"
#include "runtime/scheduler.h"
#include "txn/rows/committed_rows.h"
#include "txn/session_slot.h"
#include "txn/transaction.h"

namespace aerolith {

class CommitManager;
class DiskSpaceGuard;
class Journals;
class LockManager;
class MvccStore;

struct TransactionManagerOptions {
    /// Old versions stay readable (AS OF SYSTEM TIME) at least this long.
    std::chrono::milliseconds history_retention{10 * 60 * 1000};
    /// Temporary disk space for the writes of transactions that exceed their memory limit. If nullptr, all writes stay
    /// in memory. Must outlive the manager.
    SpillSpace* spill = nullptr;
    /// This node's id, which makes process and transaction ids differ between nodes; 0 in single-node mode.
    std::uint64_t node = 0;
    /// Locates rows that are stored on other nodes. If nullptr, this node always has all rows. Must outlive the
    /// manager.
    const RowSources* rows = nullptr;
    /// Returns the oldest timestamp at which other nodes may still read from this node. May be empty.
    std::function<Timestamp()> needed_elsewhere;
    /// Rejects commits when the disk is full. If nullptr, free space is not checked. Must outlive the manager.
    DiskSpaceGuard* disk_space = nullptr;
};

/// Describes one running transaction, for monitoring.
struct TransactionInfo {
    std::int32_t process_id;
    TransactionId transaction_id;  ///< 0 if no id has been assigned
    std::int64_t start_wall_micros;
    IsolationLevel isolation;
    Timestamp oldest_snapshot;  ///< 0 if the transaction has no snapshot
    std::size_t write_bytes;
};

/// Describes one row of pg_locks.
struct LockInfo {
    LockClass lock_class;
    /// The locked object; for a row, the index id and the hash of the key.
    std::uint64_t high, low;
    std::uint8_t mode;  ///< RowLockMode for rows, else RelationLockMode
    bool granted;
    bool fast_path;
    std::int32_t process_id;
    TransactionId transaction_id;
};

/// Creates the transactions of one node, tracks their snapshots, and advances the garbage collection horizon.
/// Thread-safe.
class TransactionManager {
  public:
    TransactionManager(MvccStore& store, LockManager& locks, CommitManager& commits, Clock& clock,
                       TransactionManagerOptions options);
    ~TransactionManager();

    /// Registers a session. `cancel` interrupts the session's waits and must outlive the slot; if it is nullptr, the
    /// slot uses a token of its own.
    std::unique_ptr<SessionSlot> attach_session(std::int32_t process_id,
                                                CancelToken* cancel = nullptr);
    std::unique_ptr<Transaction> begin(SessionSlot& session, TransactionOptions options = {});

    /// Returns the process id of this node's n-th session. In a cluster, the high bits identify the node.
    std::int32_t process_id(std::uint32_t n) const;
    /// Returns the process_id() of the next number from `counter` that no session of this node has.
    std::int32_t new_process_id(std::atomic<std::uint32_t>& counter);
    /// Returns whether `process_id` can belong to a session on `node`.
    static bool may_belong_to(std::int32_t process_id, std::uint64_t node);

    /// Returns the timestamp up to which all commits are visible on this node.
    Timestamp visible() const;
    /// Waits until every commit that any node has acknowledged is visible on this node.
    Status catch_up(CancelToken& cancel);
    /// Like catch_up(), but only for the commits that were acknowledged at least `staleness` ago. Does not contact the
    /// leader if a successful catch_up() began since then.
    Status catch_up_within(std::chrono::nanoseconds staleness, CancelToken& cancel);
    std::vector<TransactionInfo> transactions();
    std::vector<LockInfo> locks();
    LockManager& lock_manager() { return locks_; }
    CommitManager& commits() { return commits_; }
    MvccStore& store() { return store_; }
    CommittedRows& rows() { return rows_; }
    Journals& journals();
    /// Returns the oldest snapshot in use by this node's sessions, or visible() if there is none.
    Timestamp oldest_snapshot();
    /// Keeps the row versions that a snapshot at `since` needs, as a transaction in `slot` would. Returns false if the
    /// GC horizon has already passed it. REQUIRES: the slot runs no transactions.
    bool hold_history(SessionSlot& slot, Timestamp since) { return protect(slot, since, since); }

    /// Raises the store's garbage collection horizon to the oldest timestamp that a snapshot can still use, and returns
    /// it. If `keep_history` is true, versions within history_retention are also kept.
    Timestamp advance_horizon(bool keep_history = true);
    Timestamp horizon() const { return {horizon_.load()}; }

  private:
    friend class SessionSlot;
    friend class Transaction;

    /// Protects `snapshot` from garbage collection. Returns false if the horizon has already passed it. `oldest` is the
    /// minimum of `snapshot` and the slot's other snapshots.
    bool protect(SessionSlot& slot, Timestamp oldest, Timestamp snapshot);
    /// Like protect(), for a past timestamp `moment`. It never runs concurrently with advance_horizon(), so it cannot
    /// fail because of a horizon that is only tentative. `oldest` is the minimum of `moment` and the slot's other
    /// snapshots.
    bool protect_past(SessionSlot& slot, Timestamp oldest, Timestamp moment, HistoryScope reach);
    /// Returns 53100 if the disk has no space for the transaction's commit (commit_admission.cpp).
    Status admit_commit(const Transaction& transaction) const;
    void detach(SessionSlot& slot);
    TransactionId next_transaction_id() { return next_transaction_id_.fetch_add(1); }

    MvccStore& store_;
    CommittedRows rows_;
    const std::unique_ptr<Journals> standalone_journals_;
    LockManager& locks_;
    CommitManager& commits_;
    Clock& clock_;
    TransactionManagerOptions options_;
    WriteMemory write_memory_;
    std::atomic<std::uint32_t> next_transaction_id_;
    std::atomic<std::uint64_t> horizon_{0};
    std::mutex sessions_mutex_;
    std::vector<SessionSlot*> sessions_;
    std::vector<std::uint32_t> held_back_;  // indexes with a separate GC horizon
    // Every commit acknowledged before this time, in monotonic nanoseconds, is visible on this node.
    std::atomic<std::int64_t> caught_up_at_{INT64_MIN};
};

}  // namespace aerolith

#pragma once

#include <atomic>
#include <cstdint>

#include "runtime/wait.h"
#include "storage/timestamp.h"
#include "txn/locks/lock_owner.h"
#include "txn/writes/recorded_tables.h"

namespace aerolith {

class StorageMeter;
class TransactionManager;
class WriteObserver;

/// A session's registration with the transaction manager. Each connection keeps one for its whole life, so that
/// beginning a transaction needs no registration, and destroys it after its last transaction. A session that runs
/// additional transactions concurrently needs another slot for them.
class SessionSlot {
  public:
    ~SessionSlot();
    SessionSlot(const SessionSlot&) = delete;
    SessionSlot& operator=(const SessionSlot&) = delete;

    std::int32_t process_id() const { return locks_.process_id(); }
    CancelToken& cancel() { return cancel_; }
    LockOwner& locks() { return locks_; }

    /// Sets the session's database, which is shown in the details of lock errors.
    void set_database(Oid database) { locks_.database = database; }
    /// Sets the session's lock_timeout; 0 disables the timeout.
    void set_lock_timeout(std::chrono::milliseconds timeout) { locks_.lock_timeout = timeout; }
    void set_deadlock_timeout(std::chrono::milliseconds timeout) {
        locks_.deadlock_timeout = timeout;
    }

    /// The role as which the session has logged in; see CommitRequest::role.
    Oid login_role = kInvalidOid;
    /// Enforces the storage quotas on the slot's transactions; may be nullptr. Not owned.
    StorageMeter* storage_meter = nullptr;
    /// May be nullptr. Not owned.
    WriteObserver* observer = nullptr;
    /// Set if the slot only repeats transactions whose locks another node holds. They take no locks, track all reads,
    /// and must not commit.
    bool is_repeating = false;

  private:
    friend class Transaction;
    friend class TransactionManager;
    static constexpr std::uint64_t kNoSnapshot = UINT64_MAX;

    SessionSlot(TransactionManager& manager, std::int32_t process_id, CancelToken* cancel);

    TransactionManager& manager_;
    CancelToken own_cancel_;
    CancelToken& cancel_;
    LockOwner locks_;
    /// The oldest timestamp this session may still read; read by the garbage collector.
    std::atomic<std::uint64_t> oldest_snapshot_{kNoSnapshot};
    std::atomic<std::int64_t> transaction_start_micros_{0};  // 0: no transaction
    std::atomic<std::uint8_t> isolation_{0};
    std::atomic<std::uint64_t> write_bytes_{0};
    // Caches the tables of the replication slots of the session's database; nullopt if it has no slot.
    Timestamp slots_read_at_;
    std::optional<RecordedTables> recorded_tables_;
};

}  // namespace aerolith

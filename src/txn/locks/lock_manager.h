#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "runtime/wait.h"
#include "storage/cache/index_summary.h"
#include "storage/timestamp.h"
#include "txn/locks/lock_name.h"

namespace aerolith {

/// The interface through which transactions and sessions take locks. It is implemented by a local lock table in
/// single-node mode, and by requests to the leader's lock table in a cluster. Thread-safe, but each LockOwner must be
/// used by one fiber at a time.
class LockManager {
  public:
    virtual ~LockManager() = default;

    /// Registers an owner. Must precede its first lock request.
    virtual void attach(LockOwner& owner) = 0;
    /// Releases the owner's session-level advisory locks and unregisters it. REQUIRES: it holds no transaction locks.
    virtual void detach(LockOwner& owner) = 0;

    /// Acquires a lock for the owner's transaction. `mode` is a RowLockMode for rows, otherwise a RelationLockMode.
    /// Fails with 40P01 on a deadlock, with 55P03 after the owner's lock_timeout, or with the error of `cancel`.
    virtual Result<LockOutcome> acquire(LockOwner& owner, const LockTag& tag, std::uint8_t mode,
                                        WaitPolicy policy, CancelToken& cancel) = 0;
    struct Wanted {
        LockTag tag;
        std::uint8_t mode;
    };
    /// Acquires the locks in order, blocking on each. Returns the timestamp of the newest commit at the time when all
    /// were held, if the node that manages the locks guarantees that no later commit had been acknowledged; otherwise
    /// returns nullopt.
    virtual Result<std::optional<Timestamp>> acquire_all(LockOwner& owner,
                                                         std::span<const Wanted> wanted,
                                                         CancelToken& cancel) {
        for (const auto& [tag, mode] : wanted)
            TRY(acquire(owner, tag, mode, WaitPolicy::kBlock, cancel));
        return std::optional<Timestamp>();
    }
    /// Acquires, in one batch, row locks that the caller is about to request one by one. Does not wait: it stops at the
    /// first lock that is unavailable. Returns the number of locks acquired.
    virtual std::size_t lock_ahead(LockOwner& owner, std::span<const Wanted> rows,
                                   CancelToken& cancel) {
        std::size_t locked = 0;
        for (const auto& [tag, mode] : rows) {
            const Result<LockOutcome> outcome =
                acquire(owner, tag, mode, WaitPolicy::kNoWait, cancel);
            if (!outcome.ok() || *outcome == LockOutcome::kNotAvailable) break;
            ++locked;
        }
        return locked;
    }
    /// Takes FOR UPDATE locks on a batch of rows to be inserted, without waiting. Returns whether
    /// all rows were locked. REQUIRES: the rows belong to one index.
    virtual bool claim_rows(LockOwner& owner, std::span<const LockTag> rows) = 0;
    /// Moves the owner's row locks out of memory if they exceed the memory limit. The locks remain held.
    virtual Status bound_memory(LockOwner& owner, const StopRequest* cancel) = 0;
    /// Returns whether the owner holds the lock in `mode`. May return false for a row lock that was acquired before the
    /// last bound_memory().
    virtual bool holds(const LockOwner& owner, const LockTag& tag, std::uint8_t mode) = 0;
    /// Returns all locks of the owner's transaction. Fails with 54000 if this node no longer has the complete list.
    virtual Result<std::vector<LockName>> held(LockOwner& owner) = 0;
    /// Releases the locks acquired since LockOwner::position() returned `position`. Modes that were already held at
    /// that point are kept.
    virtual void release_after(LockOwner& owner, std::size_t position) = 0;
    /// Releases all locks of the owner's transaction, and any other state that is kept for it. Unlike release_after(),
    /// which also serves ROLLBACK TO, it allows the owner to begin a new transaction.
    virtual void end_transaction(LockOwner& owner) { release_after(owner, 0); }

    // --- Advisory locks. Session-level locks are reference-counted.
    virtual Result<LockOutcome> acquire_advisory(LockOwner& owner, const LockTag& tag,
                                                 std::uint8_t mode, LockDuration duration,
                                                 WaitPolicy policy, CancelToken& cancel) = 0;
    /// Releases one acquisition of a session-level advisory lock. Returns false if the session does not hold the lock.
    virtual bool release_advisory(LockOwner& owner, const LockTag& tag, std::uint8_t mode) = 0;
    virtual void release_all_advisory(LockOwner& owner) = 0;

    struct Listed {
        LockTag tag;
        std::uint8_t mode;
        bool granted;
        bool fast_path;
        std::int32_t process_id;
        std::uint32_t transaction_id;
    };
    /// Returns all granted and awaited locks, for pg_locks.
    virtual std::vector<Listed> list() = 0;
    /// Returns the ids of the processes that block the given process; empty if that process is not waiting.
    virtual std::vector<std::int32_t> blockers(std::int32_t process_id) = 0;

    /// Fails with 40001 if the owner had lost its locks by the time of this node's newest snapshot. Blocks only after
    /// the node was cut off.
    virtual Status check_not_lost(LockOwner&, CancelToken&) { return {}; }

    /// Returns the lock tag of the row at `key`: its index id and a hash of the key.
    static LockTag row_tag(std::string_view key) {
        return {LockClass::kRow, index_of_key(key), std::hash<std::string_view>{}(key)};
    }
};

}  // namespace aerolith

#pragma once

#include <array>
#include <atomic>
#include <boost/unordered/unordered_flat_set.hpp>
#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <vector>

#include "common/oid.h"
#include "runtime/wait.h"
#include "txn/locks/held_advisory_locks.h"
#include "txn/locks/lock_modes.h"
#include "txn/locks/lock_tag.h"

namespace aerolith {

/// Returns the error (55P03) of a lock wait that has exceeded lock_timeout.
Error lock_timeout_error();

class LockWaitTimer;
struct LockName;
struct LockWaiter;
struct GatewaySession;

/// The key hashes of the rows on which one owner holds claims: compact FOR UPDATE locks for bulk inserts. The mutex of
/// RowClaims guards modifications.
struct ClaimedRows {
    std::vector<std::uint64_t> in_order;
    /// For lookups; excludes locks moved to the lock table
    boost::unordered_flat_set<std::uint64_t> rows;
};

/// The locks held by one session and its current transaction. Lives as long as the session. Modified by the session's
/// fiber; other users of the lock table access it under the table's mutexes.
class LockOwner {
  public:
    explicit LockOwner(std::int32_t process_id) : process_id_(process_id) {}
    LockOwner(const LockOwner&) = delete;
    LockOwner& operator=(const LockOwner&) = delete;

    std::int32_t process_id() const { return process_id_; }
    /// Returns the id of the current transaction, or 0 if none has been assigned.
    std::uint32_t transaction_id() const { return transaction_id_.load(std::memory_order_relaxed); }
    void set_transaction_id(std::uint32_t id) {
        transaction_id_.store(id, std::memory_order_relaxed);
    }
    /// Returns the number of lock acquisitions so far, to be passed to LockManager::release_after().
    std::size_t position() const { return position_; }
    /// Merges all lock acquisitions since `position` into one. They count as one acquisition even if there were none.
    /// REQUIRES: no lock has spilled to disk since then.
    void join_since(std::size_t position);
    /// Returns whether the transaction has locked an object on which the session holds a session-level lock.
    bool holds_lock_at_both_levels() const;
    /// Returns the approximate memory that the owner's row locks use, in this object and in the lock table.
    std::size_t row_lock_bytes() const {
        return row_entries_ * kLockBytes + claimed_.in_order.size() * kClaimBytes;
    }
    /// Returns the time at which a lock wait that begins now fails.
    Deadline lock_deadline() const {
        return lock_timeout.count() > 0 ? Deadline::after(lock_timeout) : Deadline::never();
    }

    HeldAdvisoryLocks& advisory_locks() { return advisory_; }
    /// Returns whether the session holds a session-level advisory lock.
    bool has_session_locks() const { return advisory_.session_size() > 0; }

    bool is_private(Oid object) const { return private_objects.contains(object); }

    /// The temporary relations that the transaction has created, and the session's temporary schema if it has. No other
    /// session can see these relations or claim a name in that schema, so a gateway does not lock them.
    std::set<Oid> private_objects;
    /// The session's database, shown in the detail of a deadlock error.
    Oid database = kInvalidOid;
    std::chrono::milliseconds lock_timeout{0};
    std::chrono::milliseconds deadlock_timeout{1000};
    /// Null unless log_lock_waits is on. Owned by the session.
    LockWaitTimer* wait_timer = nullptr;
    /// If not null, this token terminates the session when it loses session-level advisory locks. Clients assume that
    /// they hold such locks for as long as they are connected. Set it before the first lock request.
    CancelToken* session_token = nullptr;

  private:
    friend class LockTable;
    friend class LockGraph;
    friend class RowClaims;
    friend class GatewayLocks;
    friend struct GatewaySession;
    friend std::vector<std::vector<LockName>> acquired_locks(const LockOwner& owner);

    static constexpr std::size_t kLockBytes = 144;
    static constexpr std::size_t kClaimBytes = 64;

    enum class Place : std::uint8_t { kTable, kFastPath, kClaims };
    /// One lock acquisition, recorded so that a rollback to a savepoint can restore the earlier locks. A batch of rows
    /// locked by LockManager::claim_rows() is one acquisition, whose `tag.low` is the number of rows.
    struct Held {
        LockTag tag;
        std::uint16_t added;  ///< the modes that were not held before
        Place place;
        std::uint64_t position;
    };
    struct FastSlot {
        std::uint64_t relation = 0;
        std::uint16_t mask = 0;  // the modes held; 0 if the slot is free
    };

    void push_held(const LockTag& tag, std::uint16_t added, Place place) {
        held_.push_back({tag, added, place, position_++});
        row_entries_ += tag.lock_class == LockClass::kRow;
        if (tag.lock_class == LockClass::kAdvisory) advisory_.set_in_transaction(tag, added, true);
    }
    /// Removes and returns the last entry of held_ if it was acquired at or after `position`; otherwise returns
    /// nullopt.
    std::optional<Held> pop_held(std::uint64_t position) {
        if (held_.empty() || held_.back().position < position) {
            position_ = std::min(position_, position);
            return std::nullopt;
        }
        const Held last = held_.back();
        held_.pop_back();
        row_entries_ -= last.tag.lock_class == LockClass::kRow;
        if (last.tag.lock_class == LockClass::kAdvisory)
            advisory_.set_in_transaction(last.tag, last.added, false);
        return last;
    }
    void remove_row_locks();

    std::int32_t process_id_;
    std::atomic<std::uint32_t> transaction_id_{0};
    std::mutex fast_mutex_;
    std::array<FastSlot, 16> fast_;
    /// Relations on which this owner has an entry in the shared lock table. They bypass the fast path until the end of
    /// the transaction, so that each mode is recorded in one place only.
    std::vector<std::uint64_t> in_table_;
    std::vector<Held> held_;  // by position
    std::uint64_t position_ = 0;
    std::size_t row_entries_ = 0;  // number of row entries in held_
    /// Row locks before this position may be missing from held_; see LockManager::bound_memory().
    std::uint64_t spilled_below_ = 0;
    ClaimedRows claimed_;
    HeldAdvisoryLocks advisory_;
    /// In a cluster, the session's state for lock requests to the leader.
    std::shared_ptr<GatewaySession> gateway_;
    LockWaiter* waiting_ = nullptr;  // guarded by the mutex of the awaited lock table partition
};

}  // namespace aerolith

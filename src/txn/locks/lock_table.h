#pragma once

#include <array>
#include <atomic>
#include <boost/container/small_vector.hpp>
#include <boost/unordered/unordered_flat_map.hpp>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "common/result.h"
#include "runtime/wait.h"
#include "txn/locks/lock_conflicts.h"
#include "txn/locks/lock_manager.h"
#include "txn/locks/row_claims.h"
#include "txn/locks/spilled_locks.h"

namespace aerolith {

/// A lock request in a wait queue. Lives on the stack of the waiting fiber.
struct LockWaiter {
    LockOwner* owner;
    LockTag tag;
    std::uint8_t mode;
    bool granted = false;
    bool refused = false;  ///< set if the table was closed during the wait
    /// Set if this request and another holder of the same object wait for each other. The deadlock check then runs
    /// immediately.
    bool deadlocked = false;
    Event event{};
};

/// A request that waits for the current holders to release a lock (WaitPolicy::kOutwait). Lives on the stack of the
/// waiting fiber.
struct LockOutwaiter {
    LockOwner* owner;
    LockTag tag;
    LockMask conflicts;
    std::vector<const LockOwner*> holders{};  ///< the holders still awaited
    bool refused = false;                     ///< set if the table was closed during the wait
    Event event{};
};

/// A transaction that waits for a row lock in a commit group, and the processes that hold the lock.
struct RemoteWait {
    std::int32_t process_id = 0;
    std::uint32_t transaction_id = 0;
    std::vector<std::int32_t> blockers;
};
using RemoteWaits = std::vector<RemoteWait>;

/// Row, relation and other locks of a node, with PostgreSQL's modes, queues and deadlock detection.
/// Thread-safe.
///
/// A row lock request that conflicts with no holder is granted immediately, as in PostgreSQL; otherwise it is queued. A
/// relation lock request also queues behind conflicting waiters. An owner that already holds a lock on the object goes
/// ahead of the waiters that it blocks.
/// Fast path: weak relation locks are kept in the LockOwner while no strong lock is held or requested. `strong_` counts
/// strong locks by relation, and a request that increments it moves the weak locks of all owners into the table.
class LockTable final : public LockManager {
  public:
    /// The row locks of large transactions spill to `spill`, which must outlive the table. If it is nullptr, all locks
    /// stay in memory.
    explicit LockTable(SpillSpace* spill = nullptr) : spill_(spill) {}
    LockTable(const LockTable&) = delete;

    void attach(LockOwner& owner) override;
    void detach(LockOwner& owner) override;

    Result<LockOutcome> acquire(LockOwner& owner, const LockTag& tag, std::uint8_t mode,
                                WaitPolicy policy, CancelToken& cancel) override;
    bool claim_rows(LockOwner& owner, std::span<const LockTag> rows) override;
    bool holds(const LockOwner& owner, const LockTag& tag, std::uint8_t mode) override;
    Status bound_memory(LockOwner& owner, const StopRequest* cancel) override;
    Result<std::vector<LockName>> held(LockOwner& owner) override;
    void release_after(LockOwner& owner, std::size_t position) override;

    Result<LockOutcome> acquire_advisory(LockOwner& owner, const LockTag& tag, std::uint8_t mode,
                                         LockDuration duration, WaitPolicy policy,
                                         CancelToken& cancel) override;
    bool release_advisory(LockOwner& owner, const LockTag& tag, std::uint8_t mode) override;
    void release_all_advisory(LockOwner& owner) override;

    std::vector<Listed> list() override;
    std::vector<std::int32_t> blockers(std::int32_t process_id) override;
    /// Returns whether an owner outside `group` is queued behind a member of it.
    bool blocks_others(const std::set<const LockOwner*>& group);

    /// Makes deadlock checks include the waits that `list` returns; it may block. REQUIRES: no lock was requested yet.
    void set_remote_waits(std::function<RemoteWaits(CancelToken&)> list) {
        list_remote_waits_ = std::move(list);
    }
    /// Returns whether the process has a RemoteWait that is part of a cycle. With `may_abort`, breaks the cycle instead:
    /// reorders a wait queue, or fails with 40P01, after which the caller must end the wait.
    Result<bool> check_remote_wait(std::int32_t process_id, bool may_abort, CancelToken& cancel);

    /// Grants `locks` to `heir` without checking for conflicts. Call it before the current holder releases them, to
    /// hand locks over without a gap.
    void grant_unchecked(LockOwner& heir, std::span<const LockName> locks);
    /// Gives `heir` all locks of the transaction of `owner`, including those on disk. The caller must then
    /// release the locks of `owner`. REQUIRES: `heir` has no locks.
    void inherit(LockOwner& heir, LockOwner& owner);

    /// Returns false only if no lock in kStrongModes on the relation is held or awaited.
    bool may_have_strong_lock(const LockTag& relation) {
        return strong_counter(relation).load() != 0;
    }

    /// Makes all current and future waits fail with 57P03. Called when this node loses the leadership.
    void close();

  private:
    friend class LockGraph;

    struct Grant {
        LockOwner* owner;
        LockMask mask;
    };
    /// The holders and waiters of one object. Needs no heap allocation for a single holder.
    struct Entry {
        boost::container::small_vector<Grant, 1> grants;
        std::unique_ptr<std::vector<LockWaiter*>> queue;

        std::span<LockWaiter* const> waiters() const {
            return queue ? std::span<LockWaiter* const>(*queue) : std::span<LockWaiter* const>();
        }
    };
    struct alignas(64) Partition {
        std::mutex mutex;
        boost::unordered_flat_map<LockTag, Entry, LockTagHash> entries;
        std::vector<LockOutwaiter*> outwaiters;
    };
    using AllLocks = std::vector<std::unique_lock<std::mutex>>;

    static constexpr std::size_t kPartitions = 32;
    // An empty partition's hash table is shrunk if it has more buckets than this.
    static constexpr std::size_t kKeptBuckets = 4096;
    static constexpr std::size_t kStrongCounters = 1024;

    static std::size_t partition_number(const LockTag& tag) {
        return LockTagHash{}(tag)*0x9E3779B97F4A7C15u >> 59;
    }
    Partition& partition_of(const LockTag& tag) { return partitions_[partition_number(tag)]; }
    std::atomic<std::uint32_t>& strong_counter(const LockTag& tag) {
        return strong_[tag.low % kStrongCounters];
    }

    bool acquire_fast(LockOwner& owner, const LockTag& tag, std::uint8_t mode);
    bool release_fast(LockOwner& owner, const LockTag& tag, LockMask taken);
    void move_weak_locks_here(const LockTag& tag);
    /// Adds `mask` to the owner's grant without checking for conflicts. Returns the modes that the owner held before.
    LockMask add_grant(const LockTag& tag, LockOwner& owner, LockMask mask);
    /// Adds `mask` to the owner's grant without checking for conflicts. Returns the modes that the owner held before.
    /// REQUIRES: the partition's mutex is held.
    LockMask add_grant(Partition& partition, const LockTag& tag, LockOwner& owner, LockMask mask);
    /// Removes the modes in `taken` from the owner's grant and wakes waiters. REQUIRES: the partition's mutex is held.
    static void remove_grant(Partition& partition, const LockTag& tag, LockOwner& owner,
                             LockMask taken);
    /// Converts a compact bulk-insert lock on `row` (see RowClaims), if there is one, into a regular grant.
    /// REQUIRES: the partition's mutex is held.
    void move_claim_here(Partition& partition, const LockTag& row);
    /// Acquires a lock in the shared table, as opposed to the fast path. Returns nullopt, for row locks only, if
    /// SpilledLocks::epoch() no longer equals `epoch`; the caller then retries.
    Result<std::optional<LockOutcome>> acquire_shared(LockOwner& owner, const LockTag& tag,
                                                      std::uint8_t mode, WaitPolicy policy,
                                                      CancelToken& cancel, std::uint64_t epoch = 0);
    Result<LockOutcome> await(LockWaiter& waiter, CancelToken& cancel);
    /// Returns all remote waits if the process seems to be in a cycle of waits, otherwise none.
    RemoteWaits remote_waits_if_in_cycle(std::int32_t process_id, CancelToken& cancel);
    bool abandon(LockWaiter& waiter);
    void leave_queue(LockWaiter& waiter);
    void release_shared(const LockTag& tag, LockOwner& owner, LockMask taken);
    void remember(LockOwner& owner, const LockTag& tag, LockMask added);
    void release_claims(LockOwner& owner, const LockOwner::Held& batch);
    // --- Row locks spilled to disk (lock_spill.cpp)
    Result<LockOutcome> acquire_row(LockOwner& owner, const LockTag& tag, std::uint8_t mode,
                                    WaitPolicy policy, CancelToken& cancel);
    bool is_spilled_by_another(const LockOwner& owner, const LockTag& row);
    void evict(LockOwner& owner, const SpilledLocks::Lock& lock);
    // --- Waiting for current holders, WaitPolicy::kOutwait (lock_outwait.cpp), and shared helpers
    Result<LockOutcome> outwait(LockOwner& owner, const LockTag& tag, std::uint8_t mode,
                                CancelToken& cancel);
    void join_outwaited(const LockTag& tag, const LockOwner& owner, LockMask mask);
    static void notify_outwaiters(Partition& partition, const LockTag& tag, const LockOwner& owner,
                                  LockMask left);
    static void refuse_outwaiters(Partition& partition);
    static Error closed_error();
    AllLocks lock_all();

    static Grant* find_grant(Entry& entry, const LockOwner& owner);
    static bool conflicts_with_holders(const Entry& entry, const LockOwner& owner,
                                       LockMask conflicts);
    static bool conflicts_with_waiters(const Entry& entry, LockMask conflicts);
    static void grant_waiters(Entry& entry);

    std::array<Partition, kPartitions> partitions_;
    std::atomic<bool> closed_{false};
    RowClaims claims_;
    SpillSpace* const spill_;
    SpilledLocks spilled_;
    std::array<std::atomic<std::uint32_t>, kStrongCounters> strong_{};
    std::mutex owners_mutex_;
    std::vector<LockOwner*> owners_;
    std::function<RemoteWaits(CancelToken&)> list_remote_waits_;
    /// A remote wait that is about to end with 40P01. Other checks ignore it meanwhile, so that a cycle has one victim.
    struct RemoteVictim {
        std::int32_t process_id;
        std::uint32_t transaction_id;
        Deadline until;
    };
    std::vector<RemoteVictim> remote_victims_;  // under owners_mutex_
};

}  // namespace aerolith

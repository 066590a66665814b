#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <memory>
#include <mutex>
#include <vector>

#include "cluster/origin_registry.h"
#include "cluster/raft/raft_types.h"
#include "txn/leader/acquisition_numbers.h"
#include "txn/leader/messages.h"
#include "txn/lock_conflicts.h"
#include "txn/lock_owner.h"

namespace aerolith {

/// What a session of this node holds at the leader, as far as this node knows. The owner's own
/// lists of locks are kept as they are where the lock table is at hand.
struct GatewaySession {
    GatewaySession(LockOwner& owner, std::uint64_t id) : owner(owner), id(id) {}

    LockOwner& owner;
    const std::uint64_t id;
    mutable std::mutex mutex;  ///< of the rest, and of the owner's lists
    /// Under which its locks are registered, or are about to be.
    RaftTerm term = 0;
    /// The last term whose leader is known to have had what is held.
    RaftTerm known_in = 0;
    /// The term in which the transaction made its first request that still counts.
    RaftTerm began_in = 0;
    /// The term of the last reply that GatewayLocks::ask() has accepted.
    RaftTerm answered_in = 0;
    /// OriginRegistry::drops() before it held anything.
    std::uint64_t drops_before = 0;
    /// The leader does not have its locks: nothing more is done for the transaction.
    bool lost = false;
    AcquisitionNumbers numbers;  ///< of the owner's acquisitions
    boost::unordered_flat_map<LockTag, LockMask, LockTagHash> masks;
    std::uint64_t next_number = 1;
    /// Given back and not yet confirmed by the leader; 0: nothing.
    std::uint64_t release_from = 0;
    std::uint64_t release_until = 0;  ///< what is numbered from here on was not meant
    /// What becomes of the commit that was asked for; nullptr: none was.
    OriginRegistry::OutcomePtr committing;
    bool has_begun = false;        ///< the leader has more of the transaction than its locks
    bool end_unconfirmed = false;  ///< of the transaction
    /// The leader may know of it.
    bool introduced = false;
    bool detached = false;  ///< the owner is gone

    void set_committing(OriginRegistry::OutcomePtr outcome) {
        std::lock_guard lock(mutex);
        committing = std::move(outcome);
    }

    // --- REQUIRES: mutex
    /// By the session's fiber only: its settings are no part of what the mutex guards.
    SessionHead head() const;
    SessionHead counts() const;
    bool covers(const LockTag& tag, std::uint8_t mode) const;
    /// Whether others may be refused at once because of it: by all but the weak locks of tables.
    bool keeps_others_out() const;
    bool has_session_lock(const LockTag& tag, std::uint8_t mode) const;
    void record(const LockTag& tag, std::uint8_t mode, std::uint64_t number);
    void record_claims(std::uint32_t index, std::span<const std::uint64_t> rows,
                       std::uint64_t number);
    void release_unacknowledged(std::uint64_t number);
    /// Forgets the acquisitions from the position on; whether there were any.
    bool forget_after(std::size_t position);
    void forget_all();
    /// Drops the older half of the row locks from this node's memory. The leader keeps them, but a new leader
    /// cannot be told of them: the transaction fails with 40001 after a failover.
    void evict_old_row_locks();
    bool knows_all_locks() const { return owner.spilled_below_ == 0; }
    /// What an earlier leader has committed and nobody has heard of yet: its locks are free again,
    /// and others may have them.
    bool has_committed() const { return committing && committing->applied.is_set(); }
    bool holds_nothing() const { return numbers.empty() && owner.session_held_.empty(); }
    /// REQUIRES: knows_all_locks()
    RegisteredSession registration() const;

  private:
    void remove_modes(const LockTag& tag, LockMask modes);
};
using GatewaySessionPtr = std::shared_ptr<GatewaySession>;

}  // namespace aerolith

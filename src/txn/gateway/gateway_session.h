#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <memory>
#include <mutex>
#include <vector>

#include "cluster/raft/raft_types.h"
#include "cluster/state/origin_registry.h"
#include "txn/locks/lock_conflicts.h"
#include "txn/locks/lock_owner.h"
#include "txn/protocol/acquisition_numbers.h"
#include "txn/protocol/messages.h"

namespace aerolith {

/// This node's record of the locks that one of its sessions holds at the leader. The lock lists in `owner` are
/// maintained in the same way as with a local LockTable.
struct GatewaySession {
    GatewaySession(LockOwner& owner, std::uint64_t id) : owner(owner), id(id) {}

    LockOwner& owner;
    const std::uint64_t id;
    mutable std::mutex mutex;  ///< guards the members below and the owner's lists
    /// The Raft term whose leader has the session's locks registered, or is about to.
    RaftTerm term = 0;
    /// The last term whose leader is known to have had the session's locks.
    RaftTerm known_in = 0;
    /// The term in which the transaction requested the oldest lock that it still holds.
    RaftTerm began_in = 0;
    /// The term of the last reply that GatewayLocks::ask() has accepted.
    RaftTerm answered_in = 0;
    /// How many times the leader had released all locks of this node (OriginRegistry::drops()) before the session
    /// acquired its first lock.
    std::uint64_t drops_before = 0;
    /// True if the leader no longer has the session's locks. All further requests of the transaction fail.
    bool lost = false;
    AcquisitionNumbers numbers;  ///< request numbers of the owner's lock acquisitions
    boost::unordered_flat_map<LockTag, LockMask, LockTagHash> masks;
    std::uint64_t next_number = 1;
    std::uint64_t last_sequence = 0;  ///< see SessionHead::sequence
    /// The locks in this list are always the session's newest acquisitions.
    LeasedTableLocks leased_tables;
    /// The leader cannot know the leased table locks with higher request numbers, so their release needs no message.
    std::uint64_t tables_sent_through = 0;
    /// The request number of the first lock acquisition whose release the leader has not yet confirmed; 0 if there is
    /// none.
    std::uint64_t release_from = 0;
    /// The request number at which the unconfirmed release ends, exclusive.
    std::uint64_t release_until = 0;
    /// The outcome of the commit in progress; nullptr if there is none.
    OriginRegistry::OutcomePtr committing;
    /// True if the leader has state for the transaction besides locks: writes streamed ahead of the commit, or a
    /// serializable snapshot.
    bool has_begun = false;
    /// The BeginSsiAnswer::snapshot of the last serializable transaction.
    std::optional<Timestamp> system_snapshot;
    std::uint64_t ssi_begun_by = 0;  ///< the last BeginSsiRequest::number
    bool end_unconfirmed = false;  ///< The leader has not yet confirmed the end of the transaction.
    /// True if a request was sent for this session, so that the leader may have state for it.
    bool introduced = false;
    bool detached = false;  ///< true after GatewayLocks::detach() of the owner
    /// `xids.own` is registered with a new leader, and can be lost, like a lock.
    SessionXids xids;
    /// The last commit without an entry of its own in the system group. Only the session uses it.
    struct {
        std::uint64_t group = 0;  ///< a participant
        Timestamp commit;
        std::string name;  ///< CommitId::name() if a cut has committed it, and otherwise empty
    } last_group_commit;

    void set_committing(OriginRegistry::OutcomePtr outcome) {
        std::lock_guard lock(mutex);
        if (has_committed()) xids.own = 0;
        committing = std::move(outcome);
    }

    // --- REQUIRES: mutex is held
    /// Returns the session's header for a request: the fields of counts() plus the session's settings. Only the
    /// session's fiber may call it, because the mutex does not guard the settings.
    SessionHead head();
    /// Returns a SessionHead with only the ids, the pending release, the leased table locks and the
    /// lock counts. The leased table locks count as sent from then on.
    SessionHead counts();
    /// Returns whether the locks already held make a request for `mode` on `tag` unnecessary.
    bool covers(const LockTag& tag, std::uint8_t mode) const;
    /// Returns whether the transaction may hold a lock other than a weak table lock, which could make another
    /// transaction's NOWAIT request fail.
    bool may_block_others() const;
    void record(const LockTag& tag, std::uint8_t mode, std::uint64_t number);
    void record_leased_table(const LockName& table, std::uint64_t table_lease);
    /// Adds the lock acquisitions from request `number` onward to the release that the leader has yet to confirm.
    void release_unacknowledged(std::uint64_t number);
    /// Removes the lock acquisitions at or after `position` and marks them for release at the leader. Returns whether
    /// the leader may know any of them.
    bool truncate_locks(std::size_t position);
    void clear_locks();
    /// Drops the older half of the row locks from this node's memory. The leader keeps them, but they cannot be
    /// registered with a new leader, so the transaction fails with 40001 after a failover.
    void evict_old_row_locks();
    bool knows_all_locks() const { return owner.spilled_below_ == 0; }
    /// Returns whether the commit in progress has been applied, even though no reply may have arrived. Its locks have
    /// then been released, and other transactions may hold them.
    bool has_committed() const { return committing && committing->applied.is_set(); }
    bool holds_nothing() const {
        return numbers.empty() && owner.advisory_.session_size() == 0 && xids.own == 0;
    }
    /// Returns the session's locks for registration with a new leader. REQUIRES: knows_all_locks()
    RegisteredSession registration();

  private:
    void remove_modes(const LockTag& tag, LockMask modes);
};
using GatewaySessionPtr = std::shared_ptr<GatewaySession>;

}  // namespace aerolith

#pragma once

#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "runtime/fiber_mutex.h"
#include "txn/commit/xid_source.h"
#include "txn/sequences/sequence_source.h"

namespace aerolith {

class MvccStore;
class Replica;
struct PreparedHold;

/// The sequence that allocates each Xid. PostgreSQL reserves the IDs below 3.
inline constexpr SequenceId kTransactionIdSequence{5, 0};
inline constexpr SequenceOptions kTransactionIdOptions{.start = 3};

/// The object class of the lock that a prepared transaction holds on its Xid, which thereby survives a restart.
inline constexpr std::uint32_t kXidLocks = 1;

/// Returns the ID of a prepared transaction, if it has requested one.
std::optional<Xid> xid_of_prepared(const PreparedHold& prepared);

/// Identifies the IDs whose states depend on a commit that has been proposed and can still fail.
struct ProposedXids {
    std::optional<Timestamp> commit;  ///< nullopt if there are none
};

/// Records when the transactions with an Xid ended, so that a snapshot timestamp can be expressed as a set of IDs. It
/// exists on a standalone node and for each term of a leader, and only in memory. Thread-safe.
class XidRegistry final : public XidSource {
  public:
    XidRegistry(SequenceSource& sequences, const Replica& replica)
        : sequences_(sequences), replica_(replica) {}
    /// Registers the prepared transactions in `store` as running. Snapshots before `complete_from`, or before the
    /// last commit in the replica's log, cannot be listed. REQUIRES: no transaction has started yet.
    Status recover(MvccStore& store, Timestamp complete_from = {});

    /// Registers the transaction of `owner`, which got `id` from an earlier leader, as running.
    void resume(const LockOwner& owner, Xid id);

    /// Records a timestamp of the commit groups' oracle, before it is used as a snapshot. REQUIRES: the commits up to
    /// `issued` are decided.
    void note_issued(Timestamp issued);
    /// Returns a timestamp that is at or above all earlier snapshots, and at or below all later ones.
    Timestamp newest_snapshot() const;

    Result<Xid> allocate(const LockOwner& owner) override;
    void adopt(const LockOwner& owner, Xid prepared, bool commits) override;
    /// Reverts adopt(), unless a commit has been proposed since.
    void cancel_adoption(const LockOwner& owner);
    /// Ends the IDs of `owner` at `commit`, unless the commit `prepares` the transaction. REQUIRES: `commit` is not yet
    /// visible.
    ProposedXids note_commit(const LockOwner& owner, Timestamp commit, bool prepares);
    /// Reports the outcome of the commit for which note_commit() returned `ids`. After a failure, the transaction is
    /// running until release(), because a gateway may retry the commit.
    void finish_commit(const ProposedXids& ids, bool succeeded);
    /// Ends IDs at the timestamps at which commit groups have committed them, even if they were released before. Call it
    /// for all commits up to a snapshot before that snapshot is listed. REQUIRES: the timestamps ascend.
    void note_group_commits(std::span<const std::pair<Timestamp, Xid>> commits);
    /// Returns whether any transaction has had an ID.
    bool is_used() const { return is_used_; }
    /// Returns whether finish_commit() has been called for all commits up to `at`.
    bool is_decided_through(Timestamp at);
    void release(const LockOwner& owner, bool committed) override;

    Result<IdSnapshot> snapshot(const LockOwner& owner, Timestamp at,
                                std::int64_t wall_micros) override;
    /// Like snapshot(), for a caller whose ID is `own`, or 0 if it has none.
    Result<IdSnapshot> snapshot_for(Xid own, Timestamp at, std::int64_t wall_micros);
    Result<State> state(Xid id) override;
    /// Like state(), but a transaction that ended after `at` counts as running.
    Result<State> state_at(Xid id, Timestamp at);

  private:
    enum class Role : std::uint8_t { kOwn, kCommitsPrepared, kAbortsPrepared };
    struct Binding {
        Xid id;
        Role role;
    };
    struct Undecided {
        Binding binding;
        const LockOwner* owner;  ///< nullptr after release()
    };
    /// A timestamp, and the wall clock time of an end that follows the commit with that timestamp; 0 for the commit.
    using EndTime = std::pair<Timestamp, std::int64_t>;
    struct Ended {
        EndTime at;
        Xid id;
    };
    static constexpr std::size_t kMaxEnded = 1u << 19, kMaxAborted = 1u << 16;

    Status read_sequence();
    // These require mutex_.
    void skip_to(Xid next);
    void bind(const LockOwner& owner, Binding binding);
    std::vector<Binding> unbind(const LockOwner& owner);
    void end(Xid id, EndTime at, bool committed);
    void reopen(Xid id);
    std::vector<Xid> running_at(EndTime at) const;

    SequenceSource& sequences_;
    const Replica& replica_;
    FiberMutex allocation_;  // makes allocating an ID and registering it one step
    std::atomic<bool> has_bindings_{false}, is_used_{false};
    std::atomic<std::uint64_t> issued_{0};
    std::mutex mutex_;
    std::multimap<const LockOwner*, Binding> bindings_;
    std::multimap<Timestamp, Undecided> undecided_;
    std::set<Xid> running_, aborted_;
    std::deque<Ended> ended_;  // ordered by time
    EndTime complete_from_;    // ended_ has all later ends
    Xid next_ = 0;
    Xid known_from_ = 0;  // aborted_ is complete from this ID on
};

}  // namespace aerolith

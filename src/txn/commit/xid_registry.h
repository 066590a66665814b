#pragma once

#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <vector>

#include "runtime/fiber_mutex.h"
#include "storage/timestamp.h"
#include "txn/sequences/sequence_source.h"

namespace aerolith {

class LockOwner;
class MvccStore;
class Replica;
struct PreparedHold;

/// A transaction ID as pg_current_xact_id() returns it. Only a transaction that requests one has one.
using Xid = std::uint64_t;

/// The sequence that allocates each Xid. PostgreSQL reserves the IDs below 3.
inline constexpr SequenceId kTransactionIdSequence{5, 0};
inline constexpr SequenceOptions kTransactionIdOptions{.start = 3};

/// The object class of the lock that a prepared transaction holds on its Xid, which thereby survives a restart.
inline constexpr std::uint32_t kXidLocks = 1;

/// The IDs whose states depend on a commit that has been proposed and can still fail.
struct ProposedXids {
    std::optional<Xid> own;       ///< of the transaction that commits or prepares
    std::optional<Xid> prepared;  ///< of the prepared transaction that the commit ends
};

/// Records when the transactions with an Xid ended, so that a snapshot timestamp can be expressed as a set of IDs. It
/// exists only on a standalone node, and only in memory. Thread-safe.
class XidRegistry {
  public:
    enum class State : std::uint8_t { kUnknown, kRunning, kCommitted, kAborted };
    /// All IDs below `xmax` have ended, except for those in `running` and the caller's own.
    struct IdSnapshot {
        Xid xmin = 0, xmax = 0;
        std::vector<Xid> running;  ///< ascending
    };

    XidRegistry(SequenceSource& sequences, const Replica& replica)
        : sequences_(sequences), replica_(replica) {}
    /// Registers the prepared transactions in `store` as running. REQUIRES: no transaction has started yet.
    Status recover(MvccStore& store);

    /// Allocates an ID for the transaction of `owner`. The caller must later call release().
    Result<Xid> allocate(const LockOwner& owner);
    /// Makes the next commit of `owner` commit or abort the ID of `prepared`. The caller must later call release().
    void adopt(const LockOwner& owner, const PreparedHold& prepared, bool commits);
    /// Ends the IDs of `owner` at `commit`, unless the commit `prepares` the transaction. REQUIRES: `commit` is not yet
    /// visible.
    ProposedXids note_commit(const LockOwner& owner, Timestamp commit, bool prepares);
    /// Reverts the note_commit() that returned `ids`: its transaction is aborted, and a prepared one is running again.
    void undo_commit(const ProposedXids& ids);
    /// Reports that the transaction of `owner` has ended. Has no effect after note_commit().
    void release(const LockOwner& owner, bool committed);

    /// Returns the IDs whose writes the snapshot `at` of `owner` does not see. A transaction that logs nothing has no
    /// timestamp of its own, and counts as running if it ended after `wall_micros`. Fails with 72000 if the records for
    /// `at` were discarded.
    Result<IdSnapshot> snapshot(const LockOwner& owner, Timestamp at, std::int64_t wall_micros);
    /// Returns kUnknown for an ID that is too old or precedes a restart. Fails with 22023 if `id` is not yet allocated.
    Result<State> state(Xid id);

  private:
    enum class Role : std::uint8_t { kOwn, kCommitsPrepared, kAbortsPrepared };
    struct Binding {
        Xid id;
        Role role;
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
    std::atomic<bool> has_bindings_{false};
    std::mutex mutex_;
    std::multimap<const LockOwner*, Binding> bindings_;
    std::set<Xid> running_, aborted_;
    std::deque<Ended> ended_;  // ordered by time
    EndTime complete_from_;    // ended_ has all later ends
    Xid next_ = 0;
    Xid known_from_ = 0;  // aborted_ is complete from this ID on
};

}  // namespace aerolith

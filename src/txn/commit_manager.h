#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/result.h"
#include "runtime/wait.h"
#include "storage/timestamp.h"

namespace aerolith {

class LockOwner;
class ReadSpans;
struct CommitConditions;
struct PreparedHold;
class WrittenKeys;
struct EncodedWrite;

using WriteVisitor = std::function<Status(const EncodedWrite&)>;

/// A transaction's end, to be put in order.
struct CommitRequest {
    std::string entry;  ///< a WriteTransaction with an empty timestamp, or a Notify
    /// Set for a large transaction, whose `entry` has only the writes to the catalog. Visits the other writes
    /// in the order of their keys, up to the first error, and may be called repeatedly.
    std::function<Status(const WriteVisitor&)> large_writes;
    /// All that is written, as such an entry or as its keys, where `entry` only names parts of it.
    std::string_view effects;
    std::shared_ptr<const WrittenKeys> written;
    bool sync = true;
    bool quiet = false;                     ///< as in ProposeOptions
    bool lends_thread = false;              ///< as in ProposeOptions
    const ReadSpans* read_spans = nullptr;  ///< of a serializable transaction, settled
    Timestamp snapshot;
    /// Ends a commit that has yet to be decided about, as one that is large may be for long.
    CancelToken* cancel = nullptr;
    /// Takes the place of the entry in the log of a cluster, where it is known.
    std::uint64_t* log_index = nullptr;
    /// What the entry writes down is a prepared transaction: from here on it has these locks.
    const PreparedHold* prepares = nullptr;
    /// The id of one that ends with it: then nobody has its locks any more.
    std::string_view ends_prepared;
    /// See CommitManager::needs_conditions(). The manager adds the ticket.
    CommitConditions* conditions = nullptr;
    std::uint64_t* proposed_at = nullptr;  ///< as ProposeOptions::index
};

/// Hears of the reads of all serializable transactions, also of those that write nothing; so it can let
/// one commit whose reads have changed (recent_commits.h). Thread-safe. Spans are settled.
class ReadJudge {
  public:
    /// As begin_serializable(), for one that only reads and is never refused. `outwait_writers` returns
    /// when those have ended that may write and run now; one that it has missed may be refused instead.
    virtual Result<Timestamp> begin_deferrable(const std::function<Status()>& outwait_writers) = 0;
    /// The end of one that has written nothing.
    virtual Status commit_reads(Timestamp snapshot, const ReadSpans& reads) = 0;
    /// Fails if its commit will, as far as that is cheap to tell. Else: whether what it read has changed.
    virtual Result<bool> foresee(Timestamp snapshot, const ReadSpans& reads,
                                 const WrittenKeys* writes) = 0;

  protected:
    ~ReadJudge() = default;
};

/// Who decides about snapshots and the order of commits, as transactions see it: this node, or the
/// one that leads the cluster. Thread-safe.
class CommitManager {
  public:
    virtual ~CommitManager() = default;

    /// Waits until the effects are visible here. 40001 when a serializable transaction's reads have
    /// changed, or its locks were lost. 40003 if the wait was cancelled or the cluster has no quorum:
    /// the commit may still take effect, and its locks stay held until that is decided.
    virtual Status commit(LockOwner& session, CommitRequest request) = 0;

    /// Returns the size of the writes above which a request should have large_writes.
    virtual std::size_t large_commit_bytes() const = 0;

    /// At or above every commit that anybody has been told of; visible here.
    virtual Result<Timestamp> snapshot(CancelToken& cancel) = 0;
    /// What this node has applied.
    virtual Timestamp visible() const = 0;
    /// The same as a snapshot that may be a little old, without asking anybody; nullopt: this node
    /// has not heard from a leader for about an election's time, and cannot say how old it is.
    virtual std::optional<Timestamp> recent() const = 0;

    /// No later commit is at or below the timestamp, every earlier one has been applied here. 22023
    /// for the future.
    virtual Status close(Timestamp timestamp, CancelToken& cancel) = 0;

    /// A snapshot such that every later commit's keys are remembered for the check.
    virtual Result<Timestamp> begin_serializable(LockOwner& session, CancelToken& cancel) = 0;
    virtual void end_serializable(LockOwner& session, Timestamp snapshot) = 0;
    /// Null in a cluster, where who only reads tells nobody.
    virtual ReadJudge* read_judge() { return nullptr; }

    /// Returns whether the replicas check commits, as in byzantine mode. A transaction then has to
    /// keep a CommitBasis, name versions in its writes, and pass conditions to commit().
    virtual bool needs_conditions() const { return false; }

    /// How many this node has made.
    virtual std::uint64_t commits() const = 0;
};

}  // namespace aerolith

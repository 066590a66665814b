#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/result.h"
#include "runtime/wait.h"
#include "storage/timestamp.h"
#include "txn/commit/ssi_transaction.h"

namespace aerolith {

class LockOwner;
class ReadSpans;
struct CommitConditions;
struct PreparedHold;
class WriteObserver;
class WrittenKeys;
struct EncodedWrite;

using WriteVisitor = std::function<Status(const EncodedWrite&)>;

/// A transaction's request to commit. The CommitManager assigns its timestamp and its position in the log.
struct CommitRequest {
    /// The log entry: an encoded WriteTransaction without its timestamp.
    std::string entry;
    /// Set for a large transaction, whose `entry` has only the writes to the catalog. Visits the other writes
    /// in the order of their keys, up to the first error, and may be called repeatedly.
    std::function<Status(const WriteVisitor&)> large_writes;
    /// The keys that the transaction writes, if `entry` does not have all of them. Used to check serializable transactions.
    std::shared_ptr<const WrittenKeys> written;
    bool sync = true;
    /// If true, followers may learn of the commit later, together with the next log entry.
    bool quiet = false;
    /// If true, the calling thread is otherwise idle and may write and sync the log itself.
    bool lends_thread = false;
    /// The read set of a serializable transaction, after ReadSpans::settle(); otherwise nullptr.
    const ReadSpans* read_spans = nullptr;
    Timestamp snapshot;
    /// Cancels the commit while it is undecided, which can be a long time for a large transaction.
    CancelToken* cancel = nullptr;
    /// If not null, receives the entry's index in the cluster's log, when that is known.
    std::uint64_t* log_index = nullptr;
    /// Set if the entry records a PREPARE TRANSACTION: the locks that the prepared transaction holds from then on.
    const PreparedHold* prepares = nullptr;
    /// The PreparedHold::key() of the transaction that this commit ends, whose locks are then released; or empty.
    std::string_view ends_prepared;
    /// The conditions that replicas check in byzantine mode (see CommitManager::needs_conditions()), or nullptr. The
    /// CommitManager fills in their CommitTicket.
    CommitConditions* conditions = nullptr;
    /// The OID of the role that the entry names in byzantine mode; see CommitAuthor.
    std::uint32_t role = 0;
    /// Completes `entry` in byzantine mode; may be nullptr.
    WriteObserver* observer = nullptr;
    /// CommitPipeline keeps this reference until the entry is applied or lost, even if the wait is cancelled.
    std::shared_ptr<void> kept_until_decided{};
};

/// The interface through which transactions get snapshots and commit. It is implemented locally in single-node mode,
/// and by requests to the leader in a cluster. Thread-safe.
class CommitManager {
  public:
    virtual ~CommitManager() = default;

    /// Commits and waits until the writes are visible on this node. Returns 40001 if a serializable transaction's reads
    /// fail validation or if the transaction lost its locks. Returns 40003 if the wait was cancelled or the cluster
    /// has no quorum: the commit may still take effect, and its locks stay held until that is decided.
    virtual Status commit(LockOwner& session, CommitRequest request) = 0;

    /// Returns the size of a transaction's writes, in bytes, above which it should pass them as
    /// CommitRequest::large_writes.
    virtual std::size_t large_commit_bytes() const = 0;

    /// Returns a snapshot timestamp that includes every commit acknowledged to any client, and is visible on this node.
    virtual Result<Timestamp> snapshot(CancelToken& cancel) = 0;
    /// Returns the timestamp of the newest commit that this node has applied.
    virtual Timestamp visible() const = 0;
    /// Returns visible() for use as a slightly stale snapshot, without contacting the leader. Returns nullopt if this
    /// node has had no contact with a leader for about an election timeout, so that the staleness is unbounded.
    virtual std::optional<Timestamp> recent() const = 0;

    /// Closes `timestamp`: on return, all commits at or below it have been applied on this node, and no new commit can
    /// get such a timestamp. Returns 22023 if the timestamp is in the future.
    virtual Status close(Timestamp timestamp, CancelToken& cancel) = 0;
    /// Like close(), but also accepts a timestamp in the future, except in byzantine mode. Commit timestamps then run
    /// ahead of the clock until it catches up.
    virtual Status advance_past(Timestamp timestamp, CancelToken& cancel) {
        return close(timestamp, cancel);
    }

    /// Returns a snapshot for a serializable transaction. The keys written by later commits are retained for conflict
    /// checks until end_serializable().
    virtual Result<Timestamp> begin_serializable(LockOwner& session, CancelToken& cancel) = 0;
    virtual void end_serializable(LockOwner& session, Timestamp snapshot) = 0;
    /// Returns whether serializable transactions must start with begin_ssi(). If not, one that writes commits only if
    /// its reads are unchanged, and one that only reads needs no check.
    virtual bool uses_ssi() const { return false; }

    /// Returns whether the replicas check commits, as in byzantine mode. A transaction then has to keep a CommitBasis,
    /// state in each write which row version it replaces, and set CommitRequest::conditions.
    virtual bool needs_conditions() const { return false; }

    /// Returns the number of commits that this node has made.
    virtual std::uint64_t commits() const = 0;

    /// Like begin_serializable(), but also tracks the transaction's read set, `reads`. In SsiMode::kDeferrable, waits
    /// for a safe snapshot instead. The arguments must outlive the result. Fails with 0A000 unless uses_ssi().
    virtual Result<std::unique_ptr<SsiTransaction>> begin_ssi(LockOwner& /*session*/, SsiMode,
                                                              ReadSpans& /*reads*/, CancelToken&) {
        return not_supported("serializable snapshot isolation in this replication mode");
    }
};

}  // namespace aerolith

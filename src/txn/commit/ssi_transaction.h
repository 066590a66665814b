#pragma once

#include <memory>

#include "common/result.h"
#include "storage/timestamp.h"
#include "txn/locks/lock_name.h"

namespace aerolith {

/// The object class of a lock that every read-write serializable transaction holds, so that DEFERRABLE transactions can
/// wait for them.
inline constexpr std::uint32_t kSerializableWriters = 0;

class WrittenKeys;

/// The declared access mode of a serializable transaction when it takes its snapshot.
enum class SsiMode : std::uint8_t { kReadWrite, kReadOnly, kDeferrable };

/// How much work SsiTransaction::check() may do. kQuick gives up if the snapshot is old or the leader is unreachable.
enum class SsiEffort : std::uint8_t { kQuick, kComplete };

/// A rule of the leader that the simulator can disable, to show that its checks detect the consequence.
enum class SsiGuard : std::uint8_t { kNone, kReportedReads, kLostTracking };

/// Returns the lock that a transaction in SsiMode::kReadWrite holds, so that DEFERRABLE ones can wait for it.
LockName serializable_writer_lock();

/// A transaction's part in serializable snapshot isolation (SSI), which lets a transaction commit even if its reads
/// were overwritten, provided that a serial order exists (recent_commits.h). The CommitPipeline that orders the commits
/// makes all decisions; in a cluster, that is the leader's. Not thread-safe.
class SsiTransaction {
  public:
    virtual ~SsiTransaction() = default;

    virtual Timestamp snapshot() const = 0;
    /// Returns whether the snapshot is known to be safe: unless the transaction writes, it cannot be part of a
    /// dependency cycle, so its reads need no tracking.
    virtual bool is_safe() const = 0;
    /// Checks the running transaction. Returns 40001 if it could not commit now; otherwise returns whether a
    /// serializable transaction is known to have overwritten its reads. `writes` is null if it has written nothing.
    virtual Result<bool> check(std::shared_ptr<const WrittenKeys> writes, SsiEffort effort) = 0;
    /// Commits a transaction that has written nothing. Returns 40001 if its reads fit no serial order.
    virtual Status commit_reads() = 0;
    /// Stops the reads from aborting other transactions. REQUIRES: the transaction will not commit.
    virtual void withdraw() = 0;
};

}  // namespace aerolith

#pragma once

#include "backup/repository.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/node/node_storage.h"
#include "txn/session_slot.h"
#include "txn/transaction.h"

namespace aerolith {

/// Writes the commit archive for point-in-time recovery, one time window per call. The changes are read from the MVCC
/// row versions, and the archiver holds a snapshot so that versions are not garbage-collected before they are archived.
/// All calls block the calling thread.
class Archiver {
  public:
    /// Creates an archiver for the commits after `from`. Fails with 72000 if some row versions since `from` have
    /// already been garbage-collected.
    static Result<std::unique_ptr<Archiver>> begin(const Repository& repository,
                                                   NodeStorage& storage, std::int64_t timeline,
                                                   Timestamp from, CancelToken& cancel);

    /// Archives all commits that are visible now. After a failure the call may be retried, unless the error is 72000.
    /// While a commit group is down, writes a partial window with the commits of the others, and fails with 57P03.
    Status archive();

  private:
    /// An open snapshot that keeps the row versions at its timestamp from being garbage-collected.
    struct Hold {
        std::unique_ptr<SessionSlot> slot;
        std::unique_ptr<Transaction> transaction;
    };

    Archiver(const Repository& repository, NodeStorage& storage, std::int64_t timeline,
             CancelToken& cancel)
        : repository_(repository), storage_(storage), timeline_(timeline), cancel_(cancel) {}

    Status archive_up_to(Timestamp to);
    Status archive_partially(Timestamp to, const SpanSet& omitted);
    Status hold(Timestamp moment);
    Status check_versions() const;
    Status write(const ArchiveWindow& window, const SpanSet& omitted = {}) const;

    const Repository& repository_;
    NodeStorage& storage_;
    const std::int64_t timeline_;
    CancelToken& cancel_;
    const std::uint64_t replacements_ = storage_.store().replacements();
    Timestamp reach_;  // of the complete windows
    Timestamp partial_reach_;
    SpanSet omitted_;  // from the last partial window
    std::unique_ptr<Hold> hold_;
    bool has_written_ = false;
};

}  // namespace aerolith

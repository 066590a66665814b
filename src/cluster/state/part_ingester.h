#pragma once

#include <list>
#include <mutex>

#include "cluster/commands/parts.h"
#include "runtime/scheduler.h"
#include "storage/mvcc/staged_commit.h"

namespace aerolith {

/// Turns the key-ordered transaction parts (commands/parts.h) of large transactions into table files on one replica. A
/// background service starts on the parts as PrepareParts entries announce them, so that the commit only has to ingest
/// the files. The result never depends on that service: the commit does whatever work is missing.
///
/// The thread that applies the log calls all methods but is_busy(), which is thread-safe.
class PartIngester {
  public:
    /// If `scheduler` is nullptr, there is no background service and finish() writes all table files.
    PartIngester(MvccStore& store, Scheduler* scheduler) : store_(store), scheduler_(scheduler) {}
    ~PartIngester();

    /// Queues transaction parts for conversion in the background. `first` is the transaction's first part, which
    /// identifies it. `is_last` is true if no more parts will follow.
    void prepare(const PartRef& first, std::vector<PartRef> parts, bool is_last);
    /// Completes and returns the table files for exactly these transaction parts; `first` identifies the transaction.
    /// Calls `on_progress`, if set, after each part.
    Result<StagedCommit> finish(const PartRef& first, std::vector<PartRef> parts, Timestamp commit,
                                const std::function<void()>& on_progress);
    /// Discards the files and queued work of each transaction whose first transaction part is in `parts`.
    void discard(const std::vector<PartRef>& parts);
    /// Removes the files of a result of finish() that could not be ingested.
    void discard(const StagedCommit& staged);
    /// Discards the files and queued work of all transactions, because they can no longer commit or the node's rows
    /// have changed.
    void discard_all();
    /// Waits for the service to end, and discards all work.
    void stop();

    /// Returns whether the background service still has work that it can do for the transaction whose first transaction
    /// part is `first`.
    bool is_busy(const PartRef& first);

  private:
    class Job;
    using JobPtr = std::shared_ptr<Job>;

    /// Removes from jobs_ and returns the work for the transaction whose first transaction part is `first`, or nullptr
    /// if there is none.
    JobPtr take(const PartRef& first);
    bool step();

    MvccStore& store_;
    Scheduler* const scheduler_;
    std::mutex mutex_;
    std::list<JobPtr> jobs_;
    std::vector<JobPtr> discarded_;  // the service removes their files, which may take a while
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith

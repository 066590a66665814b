#pragma once

#include <list>
#include <mutex>

#include "cluster/commands/parts.h"
#include "runtime/scheduler.h"
#include "storage/mvcc/staged_commit.h"

namespace aerolith {

/// Turns the sorted parts of large transactions into table files on one replica. A background service starts
/// on the parts as PrepareParts entries announce them, so that the commit only has to ingest the files. The
/// result never depends on that service: the commit does whatever work is missing.
///
/// The thread that applies the log calls all methods but is_busy(), which is thread-safe.
class PartIngester {
  public:
    /// Without a scheduler, all work is left to the commit.
    PartIngester(MvccStore& store, Scheduler* scheduler) : store_(store), scheduler_(scheduler) {}
    ~PartIngester();

    /// Queues parts of the transaction whose first part is `first`. `is_last`: no more will follow.
    void prepare(const PartRef& first, std::vector<PartRef> parts, bool is_last,
                 const Placement* placement);
    /// Returns the files for exactly these parts. Calls `on_progress`, if set, after each part.
    Result<StagedCommit> finish(const PartRef& first, std::vector<PartRef> parts, Timestamp commit,
                                const Placement* placement,
                                const std::function<void()>& on_progress);
    /// Discards the work for transactions that start with one of these parts.
    void discard(const std::vector<PartRef>& parts);
    /// Removes the files of a result of finish() that could not be ingested.
    void discard(const StagedCommit& staged);
    /// Discards all work, because it cannot be committed any more or the node's rows have changed.
    void discard_all();
    /// Waits for the service to end, and discards all work.
    void stop();

    /// Returns whether the service has work left for the transaction that it is able to do.
    bool is_busy(const PartRef& first);

  private:
    class Job;
    using JobPtr = std::shared_ptr<Job>;

    /// Removes the job from the list. Returns null if there is none.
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

#pragma once

#include <list>
#include <mutex>

#include "runtime/scheduler.h"
#include "security/digest.h"
#include "storage/mvcc/staged_commit.h"

namespace aerolith {

/// Locates a *transaction part*, a batch of a large transaction's writes that an earlier log entry has stored.
struct StoredPart {
    std::string name;        ///< of the value in Family::kState
    std::size_t offset = 0;  ///< of the writes in that value
    Digest digest{};         ///< of the writes
    bool operator==(const StoredPart&) const = default;

    /// Returns the writes in the stored `value`. Fails with XX001 if they do not match `digest`.
    Result<std::string_view> writes_in(std::string_view value) const;
};

/// Turns the parts of large transactions into table files on one replica. A background service starts on the parts once
/// they are announced, so that the commit only has to ingest the files. The result never depends on that service: the
/// commit does whatever work is missing. StoredPart::name of its first part identifies a transaction.
///
/// The thread that applies the log calls all methods but is_busy(), which is thread-safe.
class PartIngester {
  public:
    /// If `scheduler` is nullptr, there is no background service and finish() writes all table files.
    PartIngester(MvccStore& store, Scheduler* scheduler) : store_(store), scheduler_(scheduler) {}
    ~PartIngester();

    /// Queues the parts of a transaction for conversion in the background, unless exactly these are queued. For `commit`,
    /// see StagedCommitWriter. REQUIRES: `parts` is not empty.
    void prepare(std::vector<StoredPart> parts, std::optional<Timestamp> commit);
    /// Completes and returns the table files for exactly these parts, with one element for each run of ascending keys.
    /// Calls `on_progress`, if set, after each part. Fails if there are too many runs. REQUIRES: `parts` is not empty.
    Result<std::vector<StagedCommit>> finish(std::vector<StoredPart> parts, Timestamp commit,
                                             const std::function<void()>& on_progress);
    /// Discards the files and queued work of a transaction.
    void discard(const std::string& first);
    /// Discards the files and queued work of all transactions, because they can no longer commit or the node's rows
    /// have changed.
    void discard_all();
    /// Waits for the service to end, and discards all work.
    void stop();

    /// Returns whether the background service still has work that it can do for the transaction.
    bool is_busy(const std::string& first);

  private:
    class Job;
    using JobPtr = std::shared_ptr<Job>;

    /// Returns nullptr if the transaction has no job.
    JobPtr find(const std::string& first);
    bool step();

    MvccStore& store_;
    Scheduler* const scheduler_;
    std::mutex mutex_;
    std::list<JobPtr> jobs_;
    std::vector<JobPtr> discarded_;  // the service removes their files, which may take a while
    std::unique_ptr<Service> service_;
};

class ApplyContext;

/// Commits the writes of `parts` by ingesting table files. Returns false if they have to be applied one by one after all.
/// REQUIRES: `parts` is not empty, and the log entry is the only one of its batch.
Result<bool> ingest_parts(std::vector<StoredPart> parts, Timestamp commit, ApplyContext& context);

}  // namespace aerolith

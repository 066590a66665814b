#pragma once

#include "jobs/job_table.h"
#include "storage/encoding/fields.h"
#include "storage/encoding/stored_fields.h"
#include "txn/node/node_storage.h"

namespace aerolith {

/// A durable job: if its node fails or the job is paused, another session resumes it from the last checkpoint. The old
/// and the new runner may overlap briefly, so transactions that must not take effect twice need guard().
///
/// The task and the progress are structs with fields() (storage/encoding/fields.h), and their encoding is an on-disk format. Not
/// thread-safe, except for guard(). Methods fail with 57014 once the job has been paused, cancelled or taken over.
class DurableJob {
  public:
    /// Creates a new job. It is first stored by run().
    DurableJob(NodeStorage& storage, std::string kind, std::string target, JobOrigin origin,
               const auto& task, Oid copied_table = kInvalidOid)
        : DurableJob(storage, jobs().begin(std::move(kind), std::move(target)),
                     {.origin = std::move(origin),
                      .table = copied_table,
                      .task = encode_stored_fields(task)}) {}
    /// Resumes a stored job that has been assigned to this node, with a new fencing token (StoredJob::claim).
    DurableJob(NodeStorage& storage, const StoredJob& claimed)
        : DurableJob(storage, jobs().resume(claimed.record), claimed) {}

    const StoredJob& stored() const { return stored_; }
    /// Returns the job's in-memory status, for updating its progress counters.
    Job& shown() { return job_; }
    bool is_resumed() const { return stored_.claim > 0; }
    Status read_task(auto& task) const { return decode(stored_.task, task); }
    /// Decodes the last checkpoint into `progress`. Leaves `progress` unchanged if there is no checkpoint.
    Status read_progress(auto& progress) const {
        return stored_.progress.empty() ? Status() : decode(stored_.progress, progress);
    }

    /// Runs `work` and records its outcome. Call it only once. `undo` runs if the job fails or is cancelled, but not if
    /// it will be resumed later. Triggering `cancel` stops the work.
    /// REQUIRES: when `work` returns, it has ended every transaction that it passed to guard().
    Status run(
        CancelToken& cancel, const std::function<Status()>& work,
        const std::function<void()>& undo = [] {});
    bool has_run() const { return cancel_ != nullptr; }

    /// Stores `progress` if a checkpoint is due. The interval is at least 500 ms and grows with the encoded size.
    Status checkpoint(const auto& progress) {
        return next_checkpoint_.passed() ? store(encode_stored_fields(progress), true) : Status();
    }
    /// Stores `progress` immediately. If the write fails, the job continues without durability; only cancellation or
    /// loss of the job is reported as an error.
    Status save(const auto& progress) { return store(encode_stored_fields(progress), false); }
    /// Checks that this runner still owns the job, and locks the job's row so that this stays true until `transaction`
    /// ends.
    Status guard(Transaction& transaction) const;
    /// Like guard(), and also marks the job as finished atomically with the commit of `transaction`.
    Status finish_with(Transaction& transaction);

  private:
    DurableJob(NodeStorage& storage, Job job, StoredJob stored);
    static Status decode(std::string_view bytes, auto& value) {
        FieldReader reader(bytes);
        reader(value);
        if (reader.finish().ok()) return {};
        return Error(SqlState::kDataCorrupted,
                     "could not decode a stored job: it is corrupt or was written by a newer "
                     "server version");
    }

    Status store(std::string progress, bool has_advanced);
    Status check_claim(const std::optional<StoredJob>& found) const;
    Status check_runs(const std::optional<StoredJob>& found) const;
    Status end(std::optional<StoredJob>& found, const Status& outcome) const;
    Status record_outcome(Status outcome, const std::function<void()>& undo);

    const JobTable table_;
    Job job_;
    StoredJob stored_;
    bool is_stored_;
    CancelToken* cancel_ = nullptr;
    Deadline next_checkpoint_ = Deadline::after(std::chrono::seconds(0));
};

/// Returns this node's id in its cluster, or 1 in single-node mode.
std::uint64_t node_of(NodeStorage& storage);

}  // namespace aerolith

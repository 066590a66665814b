#pragma once

#include "jobs/job_table.h"
#include "storage/fields.h"
#include "txn/node_storage.h"

namespace aerolith {

/// A job that another session goes on with, from its last checkpoint, when this one's node has ended or
/// the job was paused. The two may overlap for a moment: what must not be done twice needs guard().
///
/// A task and a progress are structs with fields() (storage/fields.h), and on disk. One thread at a
/// time, but for guard(). What says that the job is no longer this one's to run is 57014.
class LastingJob {
  public:
    LastingJob(NodeStorage& storage, std::string kind, std::string target, JobOrigin origin,
               const auto& task, Oid copied_table = kInvalidOid)
        : LastingJob(storage, jobs().begin(std::move(kind), std::move(target)),
                     {.origin = std::move(origin), .table = copied_table, .task = encode(task)}) {}
    /// One that has been claimed for this node.
    LastingJob(NodeStorage& storage, const StoredJob& claimed)
        : LastingJob(storage, jobs().resume(claimed.record), claimed) {}

    const StoredJob& stored() const { return stored_; }
    /// For its counts of what is done.
    Job& shown() { return job_; }
    bool is_resumed() const { return stored_.claim > 0; }
    Status read_task(auto& task) const { return decode(stored_.task, task); }
    /// Unchanged if there has been no checkpoint.
    Status read_progress(auto& progress) const {
        return stored_.progress.empty() ? Status() : decode(stored_.progress, progress);
    }

    /// Once. `undo` runs when the job has failed or is cancelled, not when it is to go on later. The work
    /// ends when `cancel` does. REQUIRES: by then it has ended the transactions that it has guarded.
    Status run(
        CancelToken& cancel, const std::function<Status()>& work,
        const std::function<void()>& undo = [] {});
    bool has_run() const { return cancel_ != nullptr; }

    /// Stores it now and then; the more seldom the larger it is.
    Status checkpoint(const auto& progress) {
        return next_checkpoint_.passed() ? store(encode(progress), true) : Status();
    }
    /// Stores it now. Where nothing can be written the job goes on, as one that does not last.
    Status save(const auto& progress) { return store(encode(progress), false); }
    /// The transaction commits only while the job is this one's to run.
    Status guard(Transaction& transaction) const;
    /// The same, and with its commit the job is done.
    Status finish_with(Transaction& transaction);

  private:
    LastingJob(NodeStorage& storage, Job job, StoredJob stored);

    static std::string encode(const auto& value) {
        FieldWriter writer;
        writer(value);
        return writer.take();
    }
    static Status decode(std::string_view bytes, auto& value) {
        FieldReader reader(bytes);
        reader(value);
        if (reader.finish().ok()) return {};
        return Error(SqlState::kDataCorrupted, "stored job is damaged, or of a newer version");
    }

    Status store(std::string progress, bool has_advanced);
    Status check_claim(const std::optional<StoredJob>& found) const;
    Status check_runs(const std::optional<StoredJob>& found) const;
    Status end(std::optional<StoredJob>& found, const Status& outcome) const;
    Status wind_up(Status outcome, const std::function<void()>& undo);

    const JobTable table_;
    Job job_;
    StoredJob stored_;
    bool is_stored_;
    CancelToken* cancel_ = nullptr;
    Deadline next_checkpoint_ = Deadline::after(std::chrono::seconds(0));
};

/// Of this node in its cluster; 1: it is on its own.
std::uint64_t node_of(NodeStorage& storage);

}  // namespace aerolith

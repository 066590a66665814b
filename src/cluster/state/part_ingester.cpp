#include "cluster/state/part_ingester.h"

#include "cluster/commands/write_transaction.h"

namespace aerolith {

Result<std::string_view> StoredPart::writes_in(std::string_view value) const {
    if (value.size() >= offset && digest_of(value.substr(offset)) == digest)
        return value.substr(offset);
    return Error(SqlState::kDataCorrupted,
                 "a transaction part does not match the digest in its commit");
}

/// The files of one transaction. Thread-safe.
class PartIngester::Job {
  public:
    Job(MvccStore& store, std::vector<StoredPart> parts, std::optional<Timestamp> commit)
        : parts(std::move(parts)), store_(store), commit_(commit) {}
    ~Job() {
        for (const StagedCommit& run : runs_) store_.engine().discard_staging(run.id);
    }

    /// Writes the next part, or finishes the files. Returns false if there is nothing to do now.
    bool step() {
        const std::lock_guard lock(work_mutex_);
        if (failure_ || is_finished_) return is_busy = false;
        Result<bool> advanced = advance();
        if (advanced.ok()) return *advanced;
        failure_ = advanced.take_error();
        writer_.reset();
        return is_busy = false;
    }
    /// REQUIRES: step() has returned false.
    Result<std::vector<StagedCommit>> take_result() {
        const std::lock_guard lock(work_mutex_);
        if (failure_) return failure_->clone();
        if (!is_finished_)
            return Error(SqlState::kDataCorrupted,
                         "cannot apply a large transaction: one of its parts is missing");
        failure_ = Error(SqlState::kInternalError,
                         "the staged table files of the transaction were already taken");
        return std::exchange(runs_, {});
    }

    const std::vector<StoredPart> parts;
    std::atomic<bool> is_busy{true};

  private:
    Result<bool> advance() {
        if (done_ == parts.size()) {
            TRY(end_run());
            return is_finished_ = true;
        }
        // A part that was dropped meanwhile belongs to a transaction that cannot commit.
        if (!TRY(store_.get_state(parts[done_].name, body_))) return is_busy = false;
        is_busy.store(true);
        TRY(for_each_write(TRY(parts[done_].writes_in(body_)), std::bind_front(&Job::write, this)));
        ++done_;
        return true;
    }

    // A gateway sends the keys in order, except for those that it has to route again because their shard has moved.
    Status write(WriteEffect effect, std::string_view key, std::string_view row) {
        constexpr std::size_t kMaxRuns = 256;
        if (writer_ && !writer_->accepts(key) && runs_.size() < kMaxRuns) TRY(end_run());
        if (!writer_) writer_.emplace(store_, commit_);
        return writer_->add(effect, key, row);
    }

    Status end_run() {
        if (writer_) runs_.push_back(TRY(writer_->finish()));
        writer_.reset();
        return {};
    }

    MvccStore& store_;
    const std::optional<Timestamp> commit_;

    std::mutex work_mutex_;
    std::size_t done_ = 0;
    std::string body_;
    std::optional<StagedCommitWriter> writer_;
    std::vector<StagedCommit> runs_;
    bool is_finished_ = false;
    std::optional<Error> failure_;
};

PartIngester::~PartIngester() = default;

void PartIngester::stop() {
    service_.reset();
    const std::lock_guard lock(mutex_);
    jobs_.clear();
    discarded_.clear();
}

PartIngester::JobPtr PartIngester::find(const std::string& first) {
    const std::lock_guard lock(mutex_);
    const auto found = std::ranges::find_if(
        jobs_, [&](const JobPtr& job) { return job->parts.front().name == first; });
    return found == jobs_.end() ? nullptr : *found;
}

void PartIngester::prepare(std::vector<StoredPart> parts, std::optional<Timestamp> commit) {
    constexpr std::chrono::milliseconds kLookForPartsEvery{50};
    if (const JobPtr job = find(parts.front().name); !scheduler_ || (job && job->parts == parts))
        return;
    discard(parts.front().name);
    {
        const std::lock_guard lock(mutex_);
        jobs_.push_back(std::make_shared<Job>(store_, std::move(parts), commit));
    }
    if (!service_)
        service_ = scheduler_->start_service({"ingest", {}, kLookForPartsEvery},
                                             [this] { return step(); });
    service_->wake();
}

bool PartIngester::step() {
    std::unique_lock lock(mutex_);
    const std::vector<JobPtr> discarded = std::exchange(discarded_, {});
    const std::list<JobPtr> jobs = jobs_;
    lock.unlock();
    bool has_advanced = false;
    for (const JobPtr& job : jobs) has_advanced |= job->step();
    return has_advanced;
}

bool PartIngester::is_busy(const std::string& first) {
    const JobPtr job = find(first);
    return job && job->is_busy.load();
}

Result<std::vector<StagedCommit>> PartIngester::finish(std::vector<StoredPart> parts,
                                                       Timestamp commit,
                                                       const std::function<void()>& on_progress) {
    const std::string first = parts.front().name;
    JobPtr job = find(first);
    if (job) {
        const std::lock_guard lock(mutex_);
        jobs_.remove(job);
    }
    if (!job || job->parts != parts) job = std::make_shared<Job>(store_, std::move(parts), commit);
    while (job->step())
        if (on_progress) on_progress();
    return job->take_result();
}

void PartIngester::discard(const std::string& first) {
    const JobPtr job = find(first);
    if (!job) return;
    const std::lock_guard lock(mutex_);
    jobs_.remove(job);
    discarded_.push_back(job);
}

void PartIngester::discard_all() {
    const std::lock_guard lock(mutex_);
    discarded_.insert(discarded_.end(), jobs_.begin(), jobs_.end());
    jobs_.clear();
}

Result<bool> ingest_parts(std::vector<StoredPart> parts, Timestamp commit, ApplyContext& context) {
    if (!context.ingester()) return false;
    const Result<std::vector<StagedCommit>> runs =
        context.ingester()->finish(std::move(parts), commit, context.on_progress());
    // Applying write by write reports the problem with the parts or the disk, if it persists.
    if (!runs.ok()) return false;
    Status ingested;
    for (const StagedCommit& run : *runs) {
        if (ingested.ok()) ingested = context.ingest(run, commit);
        // A retry stages the parts again, so these files would only keep a full disk full.
        if (!ingested.ok()) context.batch().store().engine().discard_staging(run.id);
    }
    TRY(std::move(ingested));
    return true;
}

}  // namespace aerolith

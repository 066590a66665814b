#include "cluster/state/part_ingester.h"

#include "cluster/commands/write_transaction.h"

namespace aerolith {

/// The files of one transaction. Thread-safe.
class PartIngester::Job {
  public:
    Job(MvccStore& store, const PartRef& first, std::optional<Timestamp> commit)
        : first(first), store_(store), commit_(commit) {}
    ~Job() {
        if (staged_) store_.engine().discard_staging(staged_->id);
    }

    void add(std::vector<PartRef> parts, bool is_last) {
        const std::lock_guard lock(queue_mutex_);
        parts_.insert(parts_.end(), parts.begin(), parts.end());
        is_complete_ = is_last;
        is_busy.store(true);
    }
    bool has_exactly(const std::vector<PartRef>& parts) {
        const std::lock_guard lock(queue_mutex_);
        return is_complete_ && parts_ == parts;
    }

    /// Writes the next part, or finishes the files. Returns false if there is nothing to do now.
    bool step() {
        const std::lock_guard lock(work_mutex_);
        if (failure_ || staged_) return is_busy = false;
        Result<bool> advanced = advance();
        if (advanced.ok()) return *advanced;
        failure_ = advanced.take_error();
        writer_.reset();
        return is_busy = false;
    }
    /// REQUIRES: step() has returned false.
    Result<StagedCommit> take_result() {
        const std::lock_guard lock(work_mutex_);
        if (failure_) return failure_->clone();
        if (!staged_)
            return Error(SqlState::kDataCorrupted,
                         "cannot apply a large transaction: one of its parts is missing");
        failure_ = Error(SqlState::kInternalError,
                         "the staged table files of the transaction were already taken");
        return *std::exchange(staged_, std::nullopt);
    }

    const PartRef first;
    std::atomic<bool> is_busy{false};

  private:
    Result<bool> advance() {
        std::unique_lock lock(queue_mutex_);
        if (done_ == parts_.size() && !is_complete_) return is_busy = false;
        const std::optional<PartRef> next =
            done_ < parts_.size() ? std::optional(parts_[done_]) : std::nullopt;
        lock.unlock();
        if (!writer_) writer_.emplace(store_, commit_);
        if (!next) {
            if (!unparsed_.empty())
                return Error(SqlState::kDataCorrupted,
                             "the last part of a large transaction ends with an incomplete write");
            staged_ = TRY(writer_->finish());
            writer_.reset();
            return true;
        }
        // A part that was dropped meanwhile belongs to a transaction that cannot commit.
        if (!TRY(store_.get_state(state_names::part(next->index), body_))) return is_busy = false;
        is_busy.store(true);
        unparsed_ += TRY(verified_writes(*next, body_));
        const std::string_view whole = TRY(whole_writes(unparsed_));
        TRY(for_each_write(whole,
                           [&](WriteEffect effect, std::string_view key, std::string_view row) {
                               return writer_->add(effect, key, row);
                           }));
        unparsed_.erase(0, whole.size());
        ++done_;
        return true;
    }

    MvccStore& store_;
    const std::optional<Timestamp> commit_;

    std::mutex queue_mutex_;  // lock after work_mutex_
    std::vector<PartRef> parts_;
    bool is_complete_ = false;

    std::mutex work_mutex_;
    std::size_t done_ = 0;
    std::string body_, unparsed_;
    std::optional<StagedCommitWriter> writer_;
    std::optional<StagedCommit> staged_;
    std::optional<Error> failure_;
};

PartIngester::~PartIngester() = default;

void PartIngester::stop() {
    service_.reset();
    const std::lock_guard lock(mutex_);
    jobs_.clear();
    discarded_.clear();
}

void PartIngester::prepare(const PartRef& first, std::vector<PartRef> parts, bool is_last) {
    constexpr std::chrono::milliseconds kLookForPartsEvery{50};
    if (!scheduler_) return;
    {
        const std::lock_guard lock(mutex_);
        auto job = std::ranges::find(jobs_, first, &Job::first);
        if (job == jobs_.end())
            job = jobs_.insert(job, std::make_shared<Job>(store_, first, std::nullopt));
        (*job)->add(std::move(parts), is_last);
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

bool PartIngester::is_busy(const PartRef& first) {
    const std::lock_guard lock(mutex_);
    const auto job = std::ranges::find(jobs_, first, &Job::first);
    return job != jobs_.end() && (*job)->is_busy.load();
}

PartIngester::JobPtr PartIngester::take(const PartRef& first) {
    const std::lock_guard lock(mutex_);
    const auto found = std::ranges::find(jobs_, first, &Job::first);
    if (found == jobs_.end()) return nullptr;
    JobPtr job = std::move(*found);
    jobs_.erase(found);
    return job;
}

Result<StagedCommit> PartIngester::finish(const PartRef& first, std::vector<PartRef> parts,
                                          Timestamp commit,
                                          const std::function<void()>& on_progress) {
    JobPtr job = take(first);
    if (!job || !job->has_exactly(parts)) {
        job = std::make_shared<Job>(store_, first, commit);
        job->add(std::move(parts), true);
    }
    while (job->step())
        if (on_progress) on_progress();
    return job->take_result();
}

void PartIngester::discard(const std::vector<PartRef>& parts) {
    const std::lock_guard lock(mutex_);
    std::erase_if(jobs_, [&](const JobPtr& job) {
        const auto is_first = [&](const PartRef& part) { return part.index == job->first.index; };
        if (std::ranges::none_of(parts, is_first)) return false;
        discarded_.push_back(job);
        return true;
    });
}

void PartIngester::discard(const StagedCommit& staged) {
    store_.engine().discard_staging(staged.id);
}

void PartIngester::discard_all() {
    const std::lock_guard lock(mutex_);
    discarded_.insert(discarded_.end(), jobs_.begin(), jobs_.end());
    jobs_.clear();
}

}  // namespace aerolith

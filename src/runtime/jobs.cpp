#include "runtime/jobs.h"

#include <algorithm>

#include "runtime/job_retention.h"

namespace aerolith {

void JobRecord::end(const Status& outcome) {
    finished = current_clock().wall_micros();
    state = outcome.ok()                                          ? JobState::kDone
            : outcome.error().state() == SqlState::kQueryCanceled ? JobState::kCancelled
                                                                  : JobState::kFailed;
    error = outcome.ok() ? "" : outcome.error().message();
}

Jobs& jobs() {
    static Jobs instance;
    return instance;
}

Job::~Job() {
    if (jobs_) finish(Error(SqlState::kInternalError, "job was abandoned before it finished"));
}

JobRecord Job::record() const {
    std::lock_guard lock(jobs_->mutex_);
    return jobs_->running_.at(number_).record;
}

void Job::set_cancel_token(CancelToken& cancel) {
    std::lock_guard lock(jobs_->mutex_);
    jobs_->running_.at(number_).cancel = &cancel;
}

void Job::set_state_listener(std::function<void(JobState)> listener) {
    std::lock_guard lock(jobs_->mutex_);
    jobs_->running_.at(number_).listener = std::move(listener);
}

void Job::advance(std::uint64_t by) {
    std::lock_guard lock(jobs_->mutex_);
    JobRecord& record = jobs_->running_.at(number_).record;
    record.done += by;
    if (record.total > 0) record.total = std::max(record.total, record.done);
}

void Job::progress(std::uint64_t done, std::uint64_t total) {
    std::lock_guard lock(jobs_->mutex_);
    JobRecord& record = jobs_->running_.at(number_).record;
    record.done = done;
    record.total = total;
}

void Job::finish(const Status& outcome) {
    std::exchange(jobs_, nullptr)->finish(number_, outcome);
}

Job Jobs::begin(std::string kind, std::string target, std::uint64_t total) {
    std::lock_guard lock(mutex_);
    JobRecord record;
    record.kind = std::move(kind);
    record.target = std::move(target);
    record.started = current_clock().wall_micros();
    record.total = total;
    // The timestamp and node ID make the number unique across nodes and restarts without coordination.
    constexpr std::uint64_t kNodes = 1000;
    last_ = std::max(last_ + 1, record.started / 1000);
    const std::uint64_t number = static_cast<std::uint64_t>(last_) * kNodes + node_ % kNodes;
    record.number = number;
    running_.emplace(number, Running{std::move(record)});
    return Job(*this, number);
}

Job Jobs::resume(JobRecord record) {
    std::lock_guard lock(mutex_);
    const std::uint64_t number = record.number;
    std::erase_if(ended_, [&](const JobRecord& each) { return each.number == number; });
    running_.emplace(number, Running{std::move(record)});
    return Job(*this, number);
}

bool Jobs::is_running(std::uint64_t number) const {
    std::lock_guard lock(mutex_);
    return running_.contains(number);
}

bool Jobs::cancel(std::uint64_t number) {
    std::lock_guard lock(mutex_);
    const auto found = running_.find(number);
    if (found == running_.end() || !found->second.cancel) return false;
    found->second.cancel->cancel(CancelReason::kUserRequest);
    return true;
}

bool Jobs::request_state(std::uint64_t number, JobState state) {
    std::lock_guard lock(mutex_);
    const auto found = running_.find(number);
    if (found == running_.end() || !found->second.listener) return false;
    found->second.listener(found->second.record.state = state);
    return true;
}

void Jobs::set_node(std::uint64_t node) {
    std::lock_guard lock(mutex_);
    node_ = node;
}

void Jobs::finish(std::uint64_t number, const Status& outcome) {
    std::lock_guard lock(mutex_);
    auto found = running_.extract(number);
    JobRecord& record = found.mapped().record;
    record.end(outcome);
    ended_.push_back(std::move(record));
    if (ended_.size() <= kKept) return;
    std::vector<const JobRecord*> finished;
    finished.reserve(ended_.size());
    for (const JobRecord& each : ended_) finished.push_back(&each);
    ended_.erase(ended_.begin() +
                 static_cast<std::ptrdiff_t>(jobs_to_evict(finished, kKept).front()));
}

std::vector<JobRecord> Jobs::list() const {
    std::lock_guard lock(mutex_);
    std::vector<JobRecord> jobs(ended_.begin(), ended_.end());
    for (const auto& [number, each] : running_) jobs.push_back(each.record);
    std::ranges::sort(jobs, {}, &JobRecord::number);
    return jobs;
}

}  // namespace aerolith

#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/result.h"
#include "runtime/clock.h"
#include "runtime/wait.h"

namespace aerolith {

enum class JobState : std::uint8_t {
    kRunning = 1,
    kDone = 2,
    kFailed = 3,
    kPaused = 4,
    kCancelling = 5,
    kCancelled = 6
};

/// The status of a long-running operation, as shown to operators. Times are microseconds since the Unix epoch, or 0 if
/// not set.
struct JobRecord {
    std::uint64_t number = 0;  ///< Cluster-wide job ID. Later jobs have higher IDs.
    std::string kind, target;
    JobState state = JobState::kRunning;
    std::int64_t started = 0, finished = 0;
    std::uint64_t done = 0;
    std::uint64_t total = 0;  ///< units of work in the whole job; 0 if unknown
    std::string error;

    /// Sets the finish time, and sets the final state and error message from `outcome`.
    void end(const Status& outcome);
    bool has_ended() const {
        return state == JobState::kDone || state == JobState::kFailed ||
               state == JobState::kCancelled;
    }
    template <class Archive>
    void fields(Archive& archive) {
        archive(number, kind, target, state, started, finished, done, total, error);
    }
};

class Jobs;

/// A handle to a running job. Destroying it without finish() marks the job as failed. Not thread-safe.
class Job {
  public:
    Job(Job&& other) noexcept
        : jobs_(std::exchange(other.jobs_, nullptr)), number_(other.number_) {}
    ~Job();

    JobRecord record() const;
    /// Registers the token that Jobs::cancel() cancels.
    /// REQUIRES: `cancel` stays valid until the job has finished.
    void set_cancel_token(CancelToken& cancel);
    /// Registers the callback `listener`, through which Jobs::request_state() asks the job to pause, continue or cancel.
    /// The job must obey. `listener` may run on any thread and must not call Job or Jobs.
    void set_state_listener(std::function<void(JobState)> listener);
    /// Adds `by` to the units of work done. If the total is known and now too low, raises it to match.
    void advance(std::uint64_t by = 1);
    void progress(std::uint64_t done, std::uint64_t total);
    void finish(const Status& outcome = {});

  private:
    friend class Jobs;
    Job(Jobs& jobs, std::uint64_t number) : jobs_(&jobs), number_(number) {}

    Jobs* jobs_;  // nullptr once finished
    std::uint64_t number_;
};

/// A registry of the running jobs and the most recently finished ones. Thread-safe.
class Jobs {
  public:
    /// Registers a new running job. `total` is the amount of work, or 0 if unknown.
    Job begin(std::string kind, std::string target, std::uint64_t total = 0);
    /// Registers a job that ran earlier, on this node or another, under its existing number.
    /// REQUIRES: !is_running(record.number).
    Job resume(JobRecord record);
    bool is_running(std::uint64_t number) const;
    /// Cancels the job's token. Returns false if the job is not running on this node or has no token.
    bool cancel(std::uint64_t number);
    /// Requests that the job change to kPaused, kRunning or kCancelling. Returns false if the job is not running on
    /// this node or has not called set_state_listener().
    bool request_state(std::uint64_t number, JobState state);
    /// Sets this node's ID, which is part of every new job number.
    void set_node(std::uint64_t node);
    /// Returns the running and recently finished jobs, oldest first.
    std::vector<JobRecord> list() const;

  private:
    friend class Job;
    static constexpr std::size_t kKept = 100;

    struct Running {
        JobRecord record;
        CancelToken* cancel = nullptr;
        std::function<void(JobState)> listener;
    };

    void finish(std::uint64_t number, const Status& outcome);

    mutable std::mutex mutex_;
    std::uint64_t node_ = 1;
    std::int64_t last_ = 0;  // timestamp in the last job number, in ms
    std::map<std::uint64_t, Running> running_;
    std::deque<JobRecord> ended_;
};

/// Returns the process-wide registry, which does not survive a restart. See jobs/durable_job.h for durable jobs.
Jobs& jobs();

/// Runs `work(job)` as a new job and returns its result, which also determines the job's final state.
template <class Work>
auto run_as_job(std::string kind, std::string target, Work work)
    -> decltype(work(std::declval<Job&>())) {
    Job job = jobs().begin(std::move(kind), std::move(target));
    auto result = work(job);
    job.finish(result.ok() ? Status() : Status(result.error().clone()));
    return result;
}

/// Runs `work(job)` as a new job and returns its result. CANCEL JOB stops the work by cancelling `cancel`.
template <class Work>
auto run_as_job(std::string kind, std::string target, CancelToken& cancel, Work work) {
    return run_as_job(std::move(kind), std::move(target), [&](Job& job) {
        job.set_cancel_token(cancel);
        return work(job);
    });
}

}  // namespace aerolith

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

/// Work that takes a while, as operators see it. Times are microseconds of Unix, 0: none.
struct JobRecord {
    std::uint64_t number = 0;  ///< of the cluster; later jobs have greater ones
    std::string kind, target;
    JobState state = JobState::kRunning;
    std::int64_t started = 0, finished = 0;
    std::uint64_t done = 0;
    std::uint64_t total = 0;  ///< 0: nobody knows
    std::string error;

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

/// A job that runs; one that ends without finish() has failed. One thread at a time.
class Job {
  public:
    Job(Job&& other) noexcept
        : jobs_(std::exchange(other.jobs_, nullptr)), number_(other.number_) {}
    ~Job();

    JobRecord record() const;
    /// What Jobs::cancel() cancels. REQUIRES: it outlives the job's finish.
    void stop_by(CancelToken& cancel);
    /// Lets Jobs::steer() change its state, which it has to obey. `told` runs on any thread, and must not call here.
    void steer_by(std::function<void(JobState)> told);
    void advance(std::uint64_t by = 1);
    void progress(std::uint64_t done, std::uint64_t total);
    void finish(const Status& outcome = {});

  private:
    friend class Jobs;
    Job(Jobs& jobs, std::uint64_t number) : jobs_(&jobs), number_(number) {}

    Jobs* jobs_;  // nullptr once finished
    std::uint64_t number_;
};

/// Those that run and the last that have ended. Thread-safe.
class Jobs {
  public:
    Job begin(std::string kind, std::string target, std::uint64_t total = 0);
    /// One that has run before, here or elsewhere. REQUIRES: !is_running()
    Job resume(JobRecord record);
    bool is_running(std::uint64_t number) const;
    /// False: it does not run here, or cannot be stopped.
    bool cancel(std::uint64_t number);
    /// To kPaused, kRunning or kCancelling. False: it does not run here, or cannot be steered.
    bool steer(std::uint64_t number, JobState state);
    /// Of this process in its cluster.
    void set_node(std::uint64_t node);
    /// The oldest first.
    std::vector<JobRecord> list() const;

  private:
    friend class Job;
    static constexpr std::size_t kKept = 100;

    struct Running {
        JobRecord record;
        CancelToken* cancel = nullptr;
        std::function<void(JobState)> told;
    };

    void finish(std::uint64_t number, const Status& outcome);

    mutable std::mutex mutex_;
    std::uint64_t node_ = 1;
    std::int64_t last_ = 0;  // the millisecond in the last number
    std::map<std::uint64_t, Running> running_;
    std::deque<JobRecord> ended_;
};

/// Of this process; they are forgotten with it. See jobs/lasting_job.h for those that are not.
Jobs& jobs();

/// `work` as a job: it gets it, and its result says how the job ended.
template <class Work>
auto run_as_job(std::string kind, std::string target, Work work)
    -> decltype(work(std::declval<Job&>())) {
    Job job = jobs().begin(std::move(kind), std::move(target));
    auto result = work(job);
    job.finish(result.ok() ? Status() : Status(result.error().clone()));
    return result;
}

/// The same for work that ends when the token is cancelled, which CANCEL JOB then does.
template <class Work>
auto run_as_job(std::string kind, std::string target, CancelToken& cancel, Work work) {
    return run_as_job(std::move(kind), std::move(target), [&](Job& job) {
        job.stop_by(cancel);
        return work(job);
    });
}

}  // namespace aerolith

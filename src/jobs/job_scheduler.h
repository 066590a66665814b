#pragma once

#include <future>
#include <list>

#include "jobs/durable_job.h"

namespace aerolith {

/// Background service that resumes the jobs that are assigned to this node but not running: jobs left by an earlier
/// process, and jobs restarted here with RESUME JOB. On the leader it also takes over the jobs of unreachable nodes,
/// starts recurring jobs, and deletes the oldest finished jobs. In a cluster with organizations, the first node that can act
/// as a job's role starts and takes over that job instead of the leader.
class JobScheduler {
  public:
    /// The scheduler's dependencies. The callbacks run on the scheduler's threads.
    struct Host {
        NodeStorage& storage;
        std::function<bool()> is_ready, leads;
        /// Runs the job on the calling thread, which is dedicated to it, and returns when the job ends.
        /// REQUIRES: running jobs have been cancelled before the JobScheduler is destroyed.
        std::function<void(DurableJob&)> run;
        std::function<void(Severity, const std::string&)> report;
        /// Returns the recurring jobs to start now. Called with all stored jobs, at the leader, or at every node if
        /// the cluster has organizations.
        std::function<Result<std::vector<std::unique_ptr<DurableJob>>>(std::span<const StoredJob>,
                                                                       CancelToken&)>
            due_jobs;
        /// Returns the connected nodes that can run a job, the preferred one first; nullopt if the cluster has no
        /// organizations.
        std::function<Result<std::optional<std::vector<std::uint64_t>>>(const JobOrigin&)>
            nodes_for;
    };

    explicit JobScheduler(Host host);
    ~JobScheduler();

    /// Looks for due jobs at short intervals for a moment, because a transaction that needs one is about to commit.
    /// Thread-safe.
    void expect_job();

  private:
    /// Returns true if it should be called again without the usual delay.
    bool poll();
    Status step();
    Result<bool> has_organizations() const;
    Result<bool> is_left(const StoredJob& job);
    Status take_over(const StoredJob& seen);
    void start(std::unique_ptr<DurableJob> job);

    const Host host_;
    const JobTable table_;
    const std::uint64_t self_;
    CancelToken stop_;
    // Disconnected nodes, and their deadlines to reconnect
    std::map<std::uint64_t, Deadline> missed_;
    std::list<std::future<void>> running_;
    std::atomic<int> quick_polls_{0};
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith

#pragma once

#include <future>
#include <list>

#include "jobs/lasting_job.h"

namespace aerolith {

/// Goes on with the jobs of this node that it does not run: those of an earlier process, and those that
/// were resumed here. At the node that leads also with those of nodes that are gone, and it forgets the
/// oldest that have ended.
class JobKeeper {
  public:
    /// Its functions are called on the keeper's threads.
    struct Host {
        NodeStorage& storage;
        std::function<bool()> is_ready, leads;
        /// Until the job has run, on a thread of its own. REQUIRES: it has been told to end when the keeper does.
        std::function<void(LastingJob&)> run;
        std::function<void(Severity, const std::string&)> report;
        /// Returns the recurring jobs to start now. Called only at the leader, with all stored jobs.
        std::function<Result<std::vector<std::unique_ptr<LastingJob>>>(std::span<const StoredJob>,
                                                                       CancelToken&)>
            due_jobs;
    };

    explicit JobKeeper(Host host);
    ~JobKeeper();

  private:
    Status step();
    bool is_left(const StoredJob& job);
    Status take_over(const StoredJob& seen);
    void start(std::unique_ptr<LastingJob> job);

    const Host host_;
    const JobTable table_;
    const std::uint64_t self_;
    CancelToken stop_;
    std::map<std::uint64_t, Deadline> missed_;  // nodes, and until when they may come back
    std::list<std::future<void>> running_;
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith

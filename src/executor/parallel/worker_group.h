#pragma once

#include <functional>

#include "common/result.h"
#include "common/statement_meter.h"
#include "runtime/worker_pool.h"

namespace aerolith {

struct ExecContext;

/// A background task of a statement, run on the worker pool. The destructor waits for it to finish.
class BackgroundTask {
  public:
    BackgroundTask(WorkerPool& pool, StatementUse& use, std::function<Status()> work);
    ~BackgroundTask() { wait_uninterrupted(done_); }

    /// Waits for the task and returns its status. Call at most once.
    Status finish() {
        wait_uninterrupted(done_);
        return std::move(outcome_);
    }

  private:
    Event done_;
    Status outcome_;
};

/// A group of pool threads for statement work that does not access the session.
struct WorkerGroup {
    WorkerPool* pool = nullptr;  ///< null: the caller does all the work
    std::size_t threads = 1;
    StatementUse* use = nullptr;

    /// Returns a group of 1 + max_parallel_maintenance_workers threads, limited by the number of cores.
    static WorkerGroup for_maintenance(WorkerPool& pool, const ExecContext& statement);

    /// Calls `work` for each work item number in [0, parts) on the group's threads, and waits. Returns the first error.
    /// See run_parts_on().
    Status run(std::size_t parts, const std::function<Status(std::size_t part)>& work) const;
};

}  // namespace aerolith

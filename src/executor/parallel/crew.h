#pragma once

#include <functional>

#include "common/result.h"
#include "common/statement_meter.h"
#include "runtime/worker_pool.h"

namespace aerolith {

struct ExecContext;

/// Work for a statement that goes on beside it. Who lets go of it waits for its end.
class CrewTask {
  public:
    CrewTask(WorkerPool& pool, StatementUse& use, std::function<Status()> work);
    ~CrewTask() { wait_uninterrupted(done_); }

    /// Once.
    Status finish() {
        wait_uninterrupted(done_);
        return std::move(outcome_);
    }

  private:
    Event done_;
    Status outcome_;
};

/// Threads that share work of a statement that needs nothing of its session.
struct Crew {
    WorkerPool* pool = nullptr;  ///< null: the caller does it all
    std::size_t threads = 1;
    StatementUse* use = nullptr;

    /// The statement's own and max_parallel_maintenance_workers more, as far as there are cores.
    static Crew for_maintenance(WorkerPool& pool, const ExecContext& statement);

    /// See run_parts_on().
    Status run(std::size_t parts, const std::function<Status(std::size_t part)>& work) const;
};

}  // namespace aerolith

#pragma once

#include "executor/operators/later_runs.h"
#include "executor/triggers/trigger_batch.h"
#include "portal/portal.h"

namespace aerolith {

class StatementRunner;
class StatementRun;

/// Executions of one statement that a client has sent together, without a Sync between them. The first takes the row
/// locks of all, and queries share their snapshot and their requests. See docs/internals/batched-reads.md.
class Pipeline {
  public:
    /// `parameters` has those of each execution, beginning with the next one.
    Pipeline(const Prepared& statement, std::vector<std::vector<Value>> parameters);
    Pipeline(const Pipeline&) = delete;

    /// Returns whether the portal has the expected statement, which a client can replace between two executions.
    bool expects(const Portal& portal) const;
    /// Opens and runs the current execution; `execute` must run it in the context that it gets.
    Status run(const Prepared& prepared, const std::vector<Value>& parameters, StatementRun& run,
               Transaction& transaction, StatementRunner& runner,
               const std::function<Status(ExecContext&)>& execute);
    /// Ends the current execution, and returns whether another follows.
    bool advance() { return ++runs_.current < runs_.count; }

  private:
    void lock_point_rows(const Prepared& prepared, Transaction& transaction,
                         StatementRunner& runner);

    const std::string text_;
    const std::vector<std::vector<Value>> parameters_;
    LaterRuns runs_;
    std::optional<Timestamp> snapshot_;
    TriggerBatch sequences_;
};

}  // namespace aerolith

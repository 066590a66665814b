#pragma once

#include "executor/operators/later_runs.h"
#include "portal/portal.h"

namespace aerolith {

/// Executions of one statement that a client has sent together, without a Sync between them. See RepeatedRun.
class Pipeline {
  public:
    /// `parameters` has those of each execution, beginning with the next one.
    Pipeline(const Prepared& statement, std::vector<std::vector<Value>> parameters);
    Pipeline(const Pipeline&) = delete;

    /// Returns whether the portal has the expected statement, which a client can replace between two executions.
    bool expects(const Portal& portal) const;
    LaterRuns& runs() { return runs_; }
    /// Ends the current execution, and returns whether another follows.
    bool advance() { return ++runs_.current < runs_.count; }

  private:
    const std::string text_;
    const std::vector<std::vector<Value>> parameters_;
    LaterRuns runs_;
};

}  // namespace aerolith

#pragma once

#include "executor/operators/later_runs.h"
#include "portal/portal.h"

namespace aerolith {

/// Executions that a client has sent together, without a Sync between them. Those of one statement share their requests
/// through RepeatedRun, and those of different statements through MixedRun.
class Pipeline {
  public:
    struct Execution {
        PreparedPtr statement;
        std::vector<Value> parameters;
        PhysicalPlanPtr plan = statement->plan;
    };

    explicit Pipeline(Execution first);
    Pipeline(const Pipeline&) = delete;

    /// Returns whether add() can succeed for a statement with this text.
    bool may_add(std::string_view text) const;
    /// Appends the execution and returns true if it can share requests with the others. Otherwise the pipeline is
    /// complete, and may have given up its last executions.
    bool add(Execution execution);
    std::span<const Execution> executions() const { return executions_; }
    /// Returns whether the executions have different statements.
    bool is_mixed() const { return is_mixed_; }

    /// Returns whether the portal has the expected statement, which a client can replace between two executions.
    bool expects(const Portal& portal) const;
    LaterRuns& runs() { return runs_; }
    /// Ends the current execution, and returns whether another follows.
    bool advance() { return ++runs_.current < runs_.count; }

  private:
    std::vector<Execution> executions_;
    LaterRuns runs_;
    std::ptrdiff_t series_ = 1;  // the number of executions at the end that have the same statement
    bool is_mixed_ = false;
    bool can_mix_;  // MixedRun::admits() each execution
};

}  // namespace aerolith

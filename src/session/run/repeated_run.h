#pragma once

#include "common/scoped_value.h"
#include "executor/operators/later_runs.h"
#include "portal/portal.h"

namespace aerolith {

class SessionContext;
class StatementRun;
class StatementRunner;

/// Lets one run of a statement share requests with its later runs: the first takes the row locks of all, and queries
/// share their snapshot and their reads. See docs/internals/batched-reads.md.
class RepeatedRun {
  public:
    /// Must be called between StatementRun::begin() and open(). All arguments must outlive the object.
    RepeatedRun(const Prepared& prepared, const std::vector<Value>& parameters, LaterRuns& runs,
                StatementRun& run, SessionContext& session, StatementRunner& runner);

    /// Must be called with the context of the opened run, which must outlive the object.
    void attach(ExecContext& context);

  private:
    /// Locks the rows of all runs if the statement selects one by its primary key and checks no key. Returns whether
    /// it has locked them.
    bool lock_point_rows(std::vector<Value> parameters, Transaction& transaction,
                         StatementRunner& runner);

    const PhysicalPlanPtr plan_;
    LaterRuns& runs_;
    bool shares_snapshot_ = false, predicts_rows_ = false, inserts_ = false;
    std::optional<LaterRunsLoop> loop_;
    std::optional<ScopedValue<TriggerBatch*>> sequences_;
};

}  // namespace aerolith

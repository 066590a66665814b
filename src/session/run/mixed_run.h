#pragma once

#include "common/scoped_value.h"
#include "session/run/pipeline.h"

namespace aerolith {

class SessionContext;
class StatementRun;
class StatementRunner;

/// Lets one execution in a pipeline of different statements share requests with the others. The first takes all locks
/// in one request. None can then wait, so all use one snapshot, and the queries travel together. See
/// docs/internals/batched-reads.md.
class MixedRun {
  public:
    /// Returns whether the locks of the statement are known before it runs.
    static bool admits(const Prepared& statement);
    /// Takes the locks of all executions if the first is next. Takes none if a row is unavailable, and each execution
    /// then runs by itself. Must be called before StatementRun::begin().
    static Status lock_ahead(Pipeline& pipeline, SessionContext& session, StatementRunner& runner);

    /// Must be called between StatementRun::begin() and open(). `pipeline` must outlive the object.
    MixedRun(const Prepared& prepared, Pipeline& pipeline, StatementRun& run,
             const Transaction& transaction);
    ~MixedRun();
    /// Must be called with the context of the opened run, which must outlive the object.
    void attach(ExecContext& context);

  private:
    class Loop;

    Pipeline& pipeline_;
    std::unique_ptr<Loop> loop_;
    std::optional<ScopedValue<TriggerBatch*>> sequences_;
};

}  // namespace aerolith

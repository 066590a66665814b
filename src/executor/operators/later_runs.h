#pragma once

#include <functional>

#include "executor/operators/correlated_loop.h"

namespace aerolith {

/// The parameters with which the caller expects to run its statements next: the later rows of a function call, or the
/// later statements of a pipeline. A wrong expectation costs only time. See docs/internals/batched-reads.md.
struct LaterRuns {
    /// Turns the parameters of the current run into those of the run with this number.
    std::function<void(std::size_t run, std::vector<Value>& parameters)> assign;
    std::size_t current = 0, count = 0;
    ReadBatcher
        batcher{};  ///< shared by the runs, which gain from it if they have the same snapshot
    std::map<PhysicalPlanPtr, DryRunLoop::Progress> progress{};
    std::shared_ptr<struct KnownConflicts> conflicts{};  ///< found by the first run of an INSERT
};

/// While it exists, the reads of a statement that need the network take along those of its later runs.
class LaterRunsLoop final : DryRunLoop {
  public:
    /// `plan` must not depend on the values of the parameters. `runs` and `context` must outlive the loop.
    LaterRunsLoop(const PhysicalPlanPtr& plan, LaterRuns& runs, ExecContext& context);
    ~LaterRunsLoop() { context_.worker.shared_batcher = nullptr; }

  private:
    void assign(std::size_t run, ExecContext& dry) override;

    LaterRuns& runs_;
    std::vector<Value> parameters_;
};

/// Returns the rows that an INSERT of one row gets in the current and the later runs, up to the first error. Volatile
/// functions yield NULL.
Chunk expected_rows(const PhysicalInsert& insert, const LaterRuns& runs, ExecContext& context);

}  // namespace aerolith

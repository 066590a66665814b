#pragma once

#include <functional>

#include "executor/operators/correlated_loop.h"
#include "executor/triggers/trigger_batch.h"

namespace aerolith {

/// The parameters with which the caller expects to run its statements next: the later rows of a function call, the
/// later iterations of a loop, or the later statements of a pipeline. A wrong expectation costs only time. See
/// docs/internals/batched-reads.md.
struct LaterRuns {
    static constexpr std::size_t kMaxCount = 1024;  ///< for callers that can choose the count

    /// Turns the parameters of the current run into those of the run with this number.
    std::function<void(std::size_t run, std::vector<Value>& parameters)> assign;
    std::size_t current = 0, count = 0;
    /// Each run is the same single statement, and only an error prevents a later one. Rows may then be locked ahead.
    bool is_certain = false;

    // --- The state that the runs share.
    struct OfPlan {
        DryRunLoop::Progress progress;
        std::size_t last_run = SIZE_MAX;
    };
    ReadBatcher batcher{};  ///< the runs gain from it if they have the same snapshot
    std::map<PhysicalPlanPtr, OfPlan> plans{};
    std::optional<Timestamp> snapshot{};
    std::optional<std::int64_t> expires{};  ///< when queries stop sharing it, in monotonic ns
    std::size_t snapshots = 0;              ///< the number that have been taken
    bool holds_rows = false;                ///< lock_expected_rows() has succeeded
    TriggerBatch sequences{};
    std::shared_ptr<struct KnownConflicts> conflicts{};  ///< found by the first run of an INSERT

    /// Returns whether queries have shared the snapshot for too long. The time begins at the first call, and again at
    /// the first after one that has returned true.
    bool has_expired();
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

/// Returns whether an UPDATE or DELETE can check a key, and so wait for another transaction after it has locked a row.
bool may_check_keys(const PhysicalNode& root);
bool can_lock_expected_rows(const PhysicalPlan& plan);
/// Locks, without waiting, the rows that all runs of an UPDATE or DELETE select at the context's snapshot, unless a run
/// changes a key. Returns whether it has locked all, and none has changed since. The runs can then share that snapshot.
/// REQUIRES: can_lock_expected_rows(), and a LaterRunsLoop exists for the context.
bool lock_expected_rows(const PhysicalPlan& plan, LaterRuns& runs, ExecContext& context);

}  // namespace aerolith

#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "executor/context.h"
#include "executor/operators/operator.h"
#include "session/portal.h"

namespace aerolith {

class Backend;

/// One run of a planned statement, from its locks to its last check. Queries of clients, cursors,
/// COPY, statements of functions and of the system are all this, and one may run within another.
///
///     begin(): plan, table locks, privileges -> open(): snapshot -> run(): operators, foreign keys, AFTER triggers
///
/// It is opened once and run once, within one transaction.
class StatementRun {
  public:
    /// Afterwards the statement's columns can be told: the wait for a lock may have changed them.
    /// `prepared` outlives open().
    static Result<StatementRun> begin(Prepared& prepared, Backend& backend);
    /// REQUIRES: its tables are locked, its privileges checked. For open_at() only.
    StatementRun(PhysicalPlanPtr plan, Backend& backend)
        : backend_(&backend), plan_(std::move(plan)) {}
    StatementRun(StatementRun&&) = default;
    ~StatementRun();

    /// Takes the statement's snapshot. The context lives as long as the run.
    Result<ExecContext*> open(std::vector<Value> parameters);
    /// The same for a statement of a function, whose `variables` outlive the run.
    Result<ExecContext*> open_with_variables(const std::vector<Value>& variables);
    /// With the snapshot of another statement. `values` only choose the plan.
    ExecContext& open_at(const Snapshot& snapshot, std::span<const Value> values = {});
    /// Chooses the generic plan or a custom one for the values. Opening the run calls it.
    void choose_plan(std::span<const Value> values);
    /// REQUIRES: the plan has been chosen.
    const PhysicalPlanPtr& plan() const { return plan_; }
    /// Lets threads, and other nodes, help. Not for a cursor: while it waits, its transaction may write.
    void allow_workers();

    Status run(PushTarget& target);
    /// In the place of open() and run(), of a PastQuery.
    Status run_within(const ExecContext& outer, PushTarget& target);
    /// Without the end of the statement: what is to be done then is the caller's.
    Result<EventQueue> run_operators(PushTarget& target);

  private:
    /// Repeated until the catalog stood still meanwhile.
    Status plan_and_hold_tables();
    Status hold_tables();
    /// It asks no other node: neither for its snapshot nor for table locks.
    bool reads_from_follower() const;
    Result<Snapshot> take_snapshot();
    /// Returns the snapshot to read, and plans the statement for it if it is in the past.
    Result<Snapshot> prepare_snapshot(const std::vector<Value>& parameters);
    /// Evaluates AS OF SYSTEM TIME. Fails with 42501 unless the current role may read the history.
    Result<Timestamp> choose_moment(const std::vector<Value>& parameters);

    Backend* backend_;
    Prepared* prepared_ = nullptr;
    PhysicalPlanPtr plan_;
    /// In the place of locks: what changes the tables later leaves what it shows as it is.
    std::optional<Snapshot> follower_snapshot_;
    /// What had been committed when it had its locks.
    std::optional<Timestamp> newest_;
    bool is_nested_ = false;                  // a statement of a function
    std::shared_ptr<PlanInstance> instance_;  // once it is open
};

}  // namespace aerolith

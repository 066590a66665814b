#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "executor/context.h"
#include "executor/operator.h"
#include "portal/portal.h"
#include "session/run/partition_arrivals.h"
#include "session/run/point_statement.h"

namespace aerolith {

class SessionContext;
class StatementRunner;

/// One execution of a planned statement, from taking its locks to its final checks. Used for client queries, cursors,
/// COPY, and the statements of functions and of the server itself. Runs may be nested.
///
///     begin(): plan, table locks, privileges -> open(): snapshot -> run(): operators, foreign keys, AFTER triggers
///
/// A run is opened once and run once, within one transaction.
class StatementRun {
  public:
    /// When the caller runs the statement. In the last two cases, open() may already read and lock a row.
    enum class Start : std::uint8_t {
        kLater,
        kAtOnce,     ///< with run(), into a target that takes all rows
        kInRoutine,  ///< at once, as a statement of a function
    };

    /// Replans the statement if needed, locks its tables, checks privileges and calls the hooks. Describe the result
    /// columns only afterwards, because they may change during a lock wait. `prepared` must stay alive through open().
    static Result<StatementRun> begin(Prepared& prepared, StatementRunner& runner,
                                      Start start = Start::kLater);
    /// Like begin(), but does not call the hooks. For a plan that is only explained.
    static Result<StatementRun> begin_without_hooks(Prepared& prepared, StatementRunner& runner,
                                                    Start start = Start::kLater);
    /// Creates a run that can be opened only with open_at().
    /// REQUIRES: the plan's tables are locked and its privileges are checked.
    StatementRun(PhysicalPlanPtr plan, StatementRunner& runner);

    /// Makes open() use this timestamp, or else one from the oracle. REQUIRES: the transaction has had it as the snapshot
    /// of a statement on the same tables.
    void use_snapshot(std::optional<Timestamp> timestamp) {
        source_ = SnapshotSource::kOracle;
        if (timestamp) newest_ = timestamp;
    }
    /// Takes the statement's snapshot and returns the execution context, which lives as long as the run.
    Result<ExecContext*> open(std::vector<Value> parameters);
    /// Like open(), for a statement inside a function. `variables` must outlive the run.
    Result<ExecContext*> open_with_variables(const std::vector<Value>& variables);
    /// Opens the run at an existing snapshot. `values` are used only to choose the plan.
    ExecContext& open_at(const Snapshot& snapshot, std::span<const Value> values = {});
    /// Chooses between the generic plan and a custom plan for the parameter values `values`. Opening the run calls
    /// this.
    void choose_plan(std::span<const Value> values);
    /// Makes choose_plan() prefer an incremental view, if opening the run would. For a plan that is only explained.
    Status consider_view();
    /// Lets the rows of a run without a Prepared reach partitions that its plan lacks. REQUIRES: the run is open.
    void route_late(ArrivalPlanner planner);
    /// REQUIRES: the plan has been chosen.
    const PhysicalPlanPtr& plan() const { return plan_; }
    /// Allows parallel execution on worker threads and other nodes. Do not use it for a cursor, whose transaction may
    /// write while it is suspended.
    void allow_workers();
    /// Thaws the cold partitions that the statement may change, as open() does. If it returns true, the plan is outdated.
    Result<bool> thaw_changed_partitions(const Snapshot& snapshot,
                                         const std::vector<Value>& parameters);

    /// Runs the plan into `target`, and then the statement's foreign key checks and AFTER triggers.
    Status run(PushTarget& target);
    /// Replaces open() and run() for an AS OF SYSTEM TIME subquery (HistoricalQuery) of the statement that runs in
    /// `outer`.
    Status run_within(const ExecContext& outer, PushTarget& target);
    /// Runs only the plan. Returns the foreign key and trigger events, which the caller must process.
    Result<EventQueue> run_operators(PushTarget& target);

  private:
    enum class SnapshotSource : std::uint8_t { kOracle, kNone, kPointRead, kProvisional };

    /// Plans the statement and locks its tables. Repeats until the catalog did not change meanwhile.
    Status plan_and_hold_tables();
    Status hold_tables();
    /// Returns true if the statement reads from the local replica, without contacting the leader for its snapshot or
    /// for table locks.
    bool reads_from_follower() const;
    Result<Snapshot> take_snapshot();
    /// Returns the cheapest source of a snapshot for the statement, provided that the catalog lease is valid.
    SnapshotSource choose_snapshot_source();
    Result<Snapshot> take_snapshot_from_source(const std::vector<Value>& parameters);
    /// Builds the plan's operators and runs them.
    Status run_once(PushTarget& target);
    /// Runs the operators, and again if a provisional snapshot turns out to be outdated.
    Status run_with_restart(PushTarget& target);
    /// Calls run_with_restart(), and in some runs reports the rows of each operator to the planner.
    Status run_counting_rows(PushTarget& target);
    /// Returns the snapshot to read. If it is a historical one (AS OF SYSTEM TIME), plans the statement for the catalog
    /// of that time.
    Result<Snapshot> prepare_snapshot(const std::vector<Value>& parameters);
    /// Returns a snapshot for which the plan is valid. Thaws the partitions that the statement changes.
    Result<Snapshot> take_snapshot_for_plan(const std::vector<Value>& parameters);
    /// Evaluates AS OF SYSTEM TIME. Fails with 42501 unless the current role may read historical data.
    Result<Timestamp> choose_moment(const std::vector<Value>& parameters);

    StatementRunner& runner_;
    SessionContext& session_;
    Prepared* prepared_ = nullptr;
    PhysicalPlanPtr plan_;
    /// The snapshot of a read from the local replica. Such a read needs no table locks, because later DDL does not
    /// affect this snapshot.
    std::optional<Snapshot> follower_snapshot_;
    /// The newest commit timestamp at the time that the table locks were granted.
    std::optional<Timestamp> newest_;
    SnapshotSource source_ = SnapshotSource::kOracle;
    std::optional<PointStatement> point_;  // for kPointRead
    Start start_ = Start::kLater;
    bool is_nested_ = false;  // whether the statement is inside a function
    bool has_probed_ =
        false;  // the partitions of PhysicalPlan::cold_writes that need it are thawed
    std::shared_ptr<const ViewPlan> view_plan_;  // set if the run reads an incremental view
    std::unique_ptr<PartitionArrivals> arrivals_;
    std::unique_ptr<ExecContext> context_;  // set when the run is opened
};

}  // namespace aerolith

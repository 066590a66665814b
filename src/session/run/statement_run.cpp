#include "session/run/statement_run.h"

#include "catalog/cold_rows.h"
#include "catalog/native_code.h"
#include "common/scoped_value.h"
#include "ddl/access/check_access.h"
#include "ddl/inner_query.h"
#include "ddl/tables/time_partitioning.h"
#include "executor/expression/evaluator.h"
#include "executor/operators/key_range.h"
#include "planner/custom_plans.h"
#include "planner/physical/plan.h"
#include "runtime/fiber.h"
#include "session/run/local_reads.h"
#include "session/run/provisional_run.h"
#include "session/run/statement_hints.h"
#include "session/run/statement_runner.h"
#include "session/run/view_plan.h"
#include "session/state/concealment.h"
#include "session/state/session_context.h"
#include "session/state/session_hooks.h"
#include "session/state/session_transaction.h"
#include "session/system_time.h"
#include "txn/gateway/commit_groups.h"
#include "txn/node/disk_space_guard.h"
#include "txn/writes/storage_meter.h"
#include "types/range/user_order.h"
#include "types/type_info.h"
#include "types/user_defined/transient_key.h"

namespace aerolith {

namespace {

std::string_view command_name(ast::StatementKind kind) {
    switch (kind) {
        case ast::StatementKind::kInsert:
            return "INSERT";
        case ast::StatementKind::kUpdate:
            return "UPDATE";
        case ast::StatementKind::kDelete:
            return "DELETE";
        case ast::StatementKind::kMerge:
            return "MERGE";
        default:
            return "SELECT FOR UPDATE";
    }
}

Result<Timestamp> system_time(const Prepared& prepared, const std::vector<Value>& parameters,
                              CatalogView& session, StatementRunner& runner) {
    if (!prepared.plan->read_only)
        return Error(SqlState::kFeatureNotSupported,
                     "AS OF SYSTEM TIME can only be used in a read-only query");
    ExecContext context = runner.exec_context(session.transaction().snapshot());
    context.statement.variables = &parameters;
    const Value value = TRY(evaluate_scalar(*prepared.as_of, context));
    if (value.is_null())
        return Error(SqlState::kInvalidParameterValue, "AS OF SYSTEM TIME must not be NULL");
    return parse_system_time(printed_text(value, session.format()), session.format());
}

bool writes_only_temporary_tables(const Prepared& prepared) {
    bool writes = false;
    for (const TableUse& use : prepared.tables) {
        if (use.access == TableAccess::kRead) continue;
        if (!use.table->temporary) return false;
        writes = true;
    }
    return writes;
}

}  // namespace

Result<StatementRun> StatementRun::begin(Prepared& prepared, StatementRunner& runner, Start start) {
    Result<StatementRun> run = begin_without_hooks(prepared, runner, start);
    const Error* denial = !run.ok() && run.error().state() == SqlState::kInsufficientPrivilege
                              ? &run.error()
                              : nullptr;
    if (run.ok() || denial || run.error().state() == SqlState::kReadOnlySqlTransaction)
        TRY(runner.features_.check(&SessionHooks::before_query, prepared, denial));
    return run;
}

Result<StatementRun> StatementRun::begin_without_hooks(Prepared& prepared, StatementRunner& runner,
                                                       Start start) {
    StatementRun run(nullptr, runner);
    SessionContext& session = runner.session_;
    run.prepared_ = &prepared;
    run.start_ = start;
    // A deferrable transaction waits for others, so take its snapshot before it holds any lock.
    if (Transaction& transaction = session.transaction();
        transaction.options().deferrable && transaction.read_only() &&
        transaction.isolation() == IsolationLevel::kSerializable && !transaction.fixed_snapshot())
        TRY(transaction.begin_statement());
    TRY(run.plan_and_hold_tables());
    // Another node may have granted the privilege a moment ago.
    if (prepared.denial && session.catalog_state().was_behind()) TRY(run.plan_and_hold_tables());
    if (prepared.denial) return prepared.denial->clone();
    if (const std::optional<Timestamp> snapshot = session.transaction().fixed_snapshot())
        TRY(check_snapshot_access(prepared.accesses, *snapshot, session));
    if (prepared.plan->constant_error) return prepared.plan->constant_error->clone();
    if (session.transaction().read_only() && !prepared.plan->read_only &&
        !writes_only_temporary_tables(prepared)) {
        return error(SqlState::kReadOnlySqlTransaction,
                     "cannot execute {} in a read-only transaction", command_name(prepared.kind));
    }
    // The commit checks again. Failing early saves the client the work until then.
    if (!prepared.plan->read_only && prepared.kind != ast::StatementKind::kSelect &&
        std::ranges::any_of(prepared.tables,
                            [](const TableUse& use) { return !use.table->temporary; }))
        TRY(session.storage().disk_space().check_room(0));
    return run;
}

StatementRun::StatementRun(PhysicalPlanPtr plan, StatementRunner& runner)
    : runner_(runner), session_(runner.session_), plan_(std::move(plan)) {}

Status StatementRun::plan_and_hold_tables() {
    SessionCatalog& catalog = session_.catalog_state();
    for (;;) {
        TRY(catalog.load());
        const bool is_stale = runner_.planner_.is_stale(*prepared_);
        Status planned = is_stale ? runner_.planner_.plan(*prepared_) : Status();
        if (planned.ok()) {
            TRY(hold_tables());
            // A new plan without tables has waited for no lock, so it need not wait for a schema
            // change that is being committed: pg_terminate_backend() has to work if that stalls.
            if (catalog.is_newest() || (is_stale && prepared_->tables.empty())) return {};
        } else if (!catalog.was_behind()) {
            return planned;
        }
        // Another session is committing DDL. Yield before retrying, because that commit may need this thread.
        if (Fiber* fiber = Fiber::current()) fiber->yield();
        TRY(session_.cancel_token().check());
    }
}

Status StatementRun::hold_tables() {
    follower_snapshot_.reset();
    newest_.reset();
    source_ = SnapshotSource::kOracle;
    if (reads_from_follower()) {
        follower_snapshot_ = TRY(take_snapshot());
        return {};
    }
    std::vector<Transaction::RelationToLock> relations;
    relations.reserve(prepared_->tables.size());
    for (const TableUse& use : prepared_->tables)
        relations.push_back({use.table->oid, lock_mode(use.access)});
    Transaction& transaction = session_.transaction();
    // The checks and actions of foreign keys choose their own snapshots.
    if (transaction.fixed_snapshot() ||
        (!prepared_->generated.tables.empty() && !prepared_->generated.only_inspects))
        return transaction.hold_relations(relations);
    const SnapshotSource source = choose_snapshot_source();
    if (source != SnapshotSource::kOracle && TRY(transaction.lock_relations_locally(relations)))
        source_ = source;
    else
        newest_ = TRY(transaction.lock_relations(relations));
    return {};
}

StatementRun::SnapshotSource StatementRun::choose_snapshot_source() {
    const PhysicalPlan& plan = *prepared_->plan;
    if (start_ == Start::kLater || !session_.storage().cluster() || prepared_->as_of ||
        !prepared_->routines.empty() || prepared_->view_plan || plan.snapshot_use.is_unknown ||
        plan.constant_error)
        return SnapshotSource::kOracle;
    if (plan.snapshot_use.scans == 0) return SnapshotSource::kNone;
    point_ = as_point_statement(plan);
    // The reads of a function share recent snapshots, at which the local replicas can often answer.
    if (start_ == Start::kInRoutine)
        return point_ && point_->lock ? SnapshotSource::kPointRead : SnapshotSource::kOracle;
    if (point_) return SnapshotSource::kPointRead;
    return suits_provisional_snapshot(plan) && prepared_->restarts.admits()
               ? SnapshotSource::kProvisional
               : SnapshotSource::kOracle;
}

/// A transaction that has written, or is serializable, must read through the leader.
bool StatementRun::reads_from_follower() const {
    const Transaction& transaction = session_.transaction();
    return session_.settings().hot().reads_from_follower && session_.storage().cluster() &&
           prepared_->plan->read_only && !transaction.has_writes() &&
           !session_.catalog_state().has_own_changes() &&
           transaction.isolation() != IsolationLevel::kSerializable;
}

Result<Snapshot> StatementRun::take_snapshot() {
    Transaction& transaction = session_.transaction();
    runner_.transaction_.has_queried = true;
    const bool is_from_follower = reads_from_follower();
    if (!is_from_follower) return runner_.transaction_.begin_statement(newest_, is_nested_);
    TransactionManager& transactions = session_.storage().transactions();
    if (session_.settings().hot().reads_without_leader) return begin_local_statement(session_);
    if (!transaction.fixed_snapshot()) {
        const std::chrono::milliseconds limit(
            session_.settings().integer("aerolith.max_follower_staleness"));
        if (limit.count() < 0) return transaction.begin_recent_statement();
        TRY(transactions.catch_up_within(limit, session_.cancel_token()));
        if (CommitGroups* groups = transactions.rows().groups())
            return transaction.begin_statement(
                groups->rows().follower_snapshot(session_.cancel_token()));
    }
    return transaction.begin_statement(transactions.visible());
}

Result<Snapshot> StatementRun::take_snapshot_from_source(const std::vector<Value>& parameters) {
    if (source_ == SnapshotSource::kOracle) return take_snapshot();
    runner_.transaction_.has_queried = true;
    if (source_ != SnapshotSource::kPointRead)
        return session_.transaction().begin_blind_statement();
    ExecContext context = runner_.exec_context(session_.transaction().snapshot());
    context.statement.variables = &parameters;
    const Result<std::string> key = lookup_key(*point_->scan, context);
    if (!key.ok()) return take_snapshot();  // the scan reports the error, if it runs
    return session_.transaction().begin_point_statement(*key, point_->lock);
}

Result<Timestamp> StatementRun::choose_moment(const std::vector<Value>& parameters) {
    const Timestamp moment = TRY(system_time(*prepared_, parameters, session_, runner_));
    TRY(check_history_access(prepared_->accesses, session_.current_role(), session_));
    runner_.transaction_.note_history_reader(moment, session_.current_role());
    return moment;
}

Result<bool> StatementRun::thaw_changed_partitions(const Snapshot& snapshot,
                                                   const std::vector<Value>& parameters) {
    const PhysicalPlanPtr plan = prepared_->plan;
    bool has_thawed = false;
    for (const auto& [table, probe] : plan->cold_writes) {
        bool is_changed = !probe;
        if (probe) {
            StatementRun run(probe, runner_);
            run.open_at(snapshot).statement.variables = &parameters;
            CallbackTarget first(
                [&](Chunk& rows) -> Result<bool> { return !(is_changed |= rows.size > 0); });
            TRY(run.run(first));
        }
        if (is_changed) TRY(thaw_partition(table, session_));
        has_thawed |= is_changed;
    }
    has_probed_ = true;
    return has_thawed;
}

Result<Snapshot> StatementRun::take_snapshot_for_plan(const std::vector<Value>& parameters) {
    SessionCatalog& catalog = session_.catalog_state();
    for (;;) {
        if (follower_snapshot_) return *follower_snapshot_;
        const Snapshot snapshot = TRY(take_snapshot_from_source(parameters));
        bool is_outdated = false;
        // The snapshot may have waited for changes of the catalog: system tables show them, and a REVOKE
        // at another node applies.
        if (!catalog.is_newest()) {
            TRY(catalog.load());
            TRY(check_privileges(prepared_->accesses, prepared_->objects, session_));
            is_outdated =
                can_change_while_locked(prepared_->tables) && runner_.planner_.is_stale(*prepared_);
        }
        if (!is_outdated && (prepared_->plan->cold_writes.empty() ||
                             !TRY(thaw_changed_partitions(snapshot, parameters))))
            return snapshot;
        TRY(plan_and_hold_tables());
        if (prepared_->denial) return prepared_->denial->clone();
    }
}

Status StatementRun::consider_view() {
    if (!prepared_->view_plan || follower_snapshot_) return {};
    TRY(prepare_snapshot({}));
    return {};
}

Result<Snapshot> StatementRun::prepare_snapshot(const std::vector<Value>& parameters) {
    Snapshot snapshot = TRY(take_snapshot_for_plan(parameters));
    if (prepared_->as_of)
        snapshot = TRY(session_.transaction().snapshot_as_of(TRY(choose_moment(parameters)),
                                                             HistoryScope::kRetainedTables));
    if (prepared_->as_of ||
        (follower_snapshot_ && session_.settings().hot().reads_without_leader) ||
        (session_.transaction().fixed_snapshot() && prepared_->plan->read_only))
        TRY(runner_.planner_.plan_for_past(*prepared_, snapshot.timestamp));
    TRY(check_readable(prepared_->tables));
    if (session_.transaction().isolation() == IsolationLevel::kSerializable) {
        const auto selects = [](const RelationAccess& access) {
            return (access.needed & privilege::kSelect) || !access.selected.empty();
        };
        TRY(declare_partition_access(prepared_->tables,
                                     prepared_->kind != ast::StatementKind::kInsert ||
                                         std::ranges::any_of(prepared_->accesses, selects),
                                     snapshot, session_));
    }
    if (prepared_->view_plan && !follower_snapshot_ &&
        TRY(is_view_fresh(*prepared_->view_plan, snapshot, session_)))
        view_plan_ = prepared_->view_plan;
    return snapshot;
}

Result<ExecContext*> StatementRun::open(std::vector<Value> parameters) {
    ExecContext& context = open_at(TRY(prepare_snapshot(parameters)), parameters);
    context.statement.parameters = std::move(parameters);
    return &context;
}

Result<ExecContext*> StatementRun::open_with_variables(const std::vector<Value>& variables) {
    is_nested_ = true;
    return &open_at(TRY(prepare_snapshot(variables)), variables);
}

Status StatementRun::run_within(const ExecContext& outer, PushTarget& target) {
    const std::vector<Value>& parameters =
        outer.statement.variables ? *outer.statement.variables : outer.statement.parameters;
    const Timestamp moment = TRY(choose_moment(parameters));
    const PastSnapshot past = TRY(session_.transaction().past_snapshot_at(moment));
    TRY(runner_.planner_.plan_for_past(*prepared_, moment));
    TRY(check_readable(prepared_->tables));
    ExecContext& context = open_at(*past);
    context.statement.variables = &parameters;
    context.statement.ctes = outer.statement.ctes;
    return run(target);
}

void StatementRun::choose_plan(std::span<const Value> values) {
    // A statement that runs within this one may replace the plan of `prepared_`.
    plan_ = view_plan_ ? view_plan_->plan : prepared_->plan;
    if (const std::shared_ptr<CustomPlans> plans = prepared_->custom_plans; plans && !view_plan_) {
        const std::shared_ptr<const PlanHints> hints = prepared_->hints;
        const ScopedValue hinted(session_.eval().planning_hints, hints.get());
        plan_ = plans->choose(plan_, values, session_.eval(), hints.get());
    }
    ++prepared_->runs_since_planning;
    ++(plan_ == prepared_->plan ? prepared_->generic_runs : prepared_->custom_runs);
}

ExecContext& StatementRun::open_at(const Snapshot& snapshot, std::span<const Value> values) {
    if (prepared_) choose_plan(values);
    context_ = std::make_unique<ExecContext>(runner_.exec_context(snapshot));
    ExecContext& context = *context_;
    context.worker.correlations.resize(plan_->correlation_count);
    context.statement.in_turn = plan_->in_turn;
    for (const RoutinePtr& routine :
         prepared_ ? std::span(prepared_->routines) : std::span<const RoutinePtr>())
        if (routine->native && routine->native->needs_session)
            context.statement.session_checks.insert(routine->native->needs_session);
    runner_.tables_in_use_.add(context, plan_);
    if (prepared_ && !plan_->read_only && can_change_while_locked(prepared_->tables))
        route_late([&planner = runner_.planner_, prepared = prepared_](
                       Oid partition, std::set<Oid> arrivals) -> Result<PhysicalPlanPtr> {
            const PreparedPtr made =
                TRY(planner.plan_for_arrivals(*prepared, partition, std::move(arrivals)));
            // The statement keeps the routines of its plan alive.
            return PhysicalPlanPtr(made, made->plan.get());
        });
    return context;
}

void StatementRun::route_late(ArrivalPlanner planner) {
    arrivals_ = std::make_unique<PartitionArrivals>(plan_, std::move(planner), session_);
    context_->statement.late_routes = arrivals_.get();
}

void StatementRun::allow_workers() {
    // A routine may write, and no other thread may read the transaction's data while it does.
    if (std::ranges::all_of(prepared_->routines, &Routine::is_parallel_safe) &&
        (session_.settings().hot().parallel || session_.storage().cluster()))
        context_->node.workers = session_.parts().workers.get();
}

Status StatementRun::run_once(PushTarget& target) {
    if (!plan_->cold_writes.empty() && !has_probed_)
        return needs_warm_rows("change or lock the rows of",
                               *session_.catalog().relation(plan_->cold_writes[0].table));
    const TransientKeyScope keys;
    const OperatorPtr root = make_operator_tree(*plan_->root, *context_);
    return catch_bound_failure([&] { return root->run(target); });
}

Status StatementRun::run_with_restart(PushTarget& target) {
    if (source_ != SnapshotSource::kProvisional) return run_once(target);
    const auto attempt = [this](PushTarget& held) { return run_once(held); };
    if (TRY(run_provisionally(*context_, target, attempt))) {
        prepared_->restarts.note_success();
        return {};
    }
    prepared_->restarts.note_restart();
    session_.frame().snapshot = context_->snapshot = TRY(take_snapshot());
    return run_once(target);
}

Status StatementRun::run_counting_rows(PushTarget& target) {
    // The statement of a cursor may no longer exist.
    if (start_ == Start::kLater || !wants_row_counts(*prepared_, *plan_, session_))
        return run_with_restart(target);
    PlanStatistics counts;
    WorkerState& worker = context_->worker;
    const ScopedValue only_counts(worker.only_counts_rows, !worker.statistics);
    const ScopedValue counted(worker.statistics, worker.statistics ? worker.statistics : &counts);
    TRY(run_with_restart(target));
    if ((*worker.statistics)[plan_->root.get()].loops == 1)  // more after a restart
        report_row_counts(*prepared_, *plan_, *context_, start_ == Start::kAtOnce, session_);
    return {};
}

Status StatementRun::run(PushTarget& target) {
    const ScopedValue<std::optional<Snapshot>> innermost(session_.frame().snapshot,
                                                         context_->snapshot);
    const auto execute = [&]() -> Status {
        TRY(run_counting_rows(target));
        TRY(process_statement_events(*context_));
        StorageMeter* meter = context_->transaction.session().storage_meter;
        return meter && meter->is_active
                   ? meter->check(context_->transaction, StorageMeter::Point::kStatementEnd)
                   : Status();
    };
    if (!plan_->changes_stored_rows) return execute();
    return runner_.concealment_.run_change(*plan_, execute);
}

Result<EventQueue> StatementRun::run_operators(PushTarget& target) {
    const ScopedValue<std::optional<Snapshot>> innermost(session_.frame().snapshot,
                                                         context_->snapshot);
    TRY(run_once(target));
    return std::move(context_->statement.events);
}

}  // namespace aerolith

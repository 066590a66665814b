#include "session/routines/constraint_queries.h"

#include <boost/scope_exit.hpp>

#include "catalog/key_equality.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/names.h"
#include "ddl/tables/referencing.h"
#include "ddl/tables/stored_expressions.h"
#include "executor/foreign_keys/check_batch.h"
#include "executor/triggers/row_triggers.h"
#include "replication/subscriber/write_stamps.h"
#include "session/routines/routine_calls.h"
#include "session/run/statement_run.h"
#include "session/run/statement_runner.h"
#include "session/state/replay_state.h"
#include "session/state/session_transaction.h"

namespace aerolith {

namespace {

/// Makes the owner of a table the current user for a foreign key's check or action. Settings that a
/// trigger changes meanwhile last, as in PostgreSQL, except those of another role in a background job.
class AsTableOwner {
  public:
    AsTableOwner(const RelationDescriptor& table, SessionContext& session)
        : session_(session),
          caller_(session.current_role()),
          viewer_(session.roles().keep_as_viewer()),
          pinned_(session.role_restriction()) {
        if (session.role_restriction().empty()) session.role_restriction() = kDefinerFunction;
        if (table.owner != caller_) session.become(table.owner);
    }
    ~AsTableOwner() {
        if (session_.current_role() == caller_) return;
        if (session_.call_stack().is_unattended) session_.undo_settings(setting_changes_);
        session_.become(caller_);
    }
    AsTableOwner(const AsTableOwner&) = delete;

  private:
    SessionContext& session_;
    const Oid caller_;
    const std::size_t setting_changes_ = session_.setting_changes();
    const ScopedValue<Oid> viewer_;
    const ScopedValue<std::string_view> pinned_;
};

/// Returns whether a unique or foreign key of `table` may compare values with a user-defined operator class.
bool has_key_with_user_class(const RelationDescriptor& table, const Catalog& catalog) {
    const auto has_class = [](const IndexDescriptor& index) {
        return has_opaque_unique_key(index) &&
               std::ranges::any_of(index.columns, &IndexColumn::user_class);
    };
    return std::ranges::any_of(table.indexes, has_class) ||
           std::ranges::any_of(table.constraints, [&](const ConstraintDescriptor& key) {
               const RelationPtr referenced =
                   key.kind == 'f' ? catalog.relation(key.referenced_table) : nullptr;
               return referenced && std::ranges::any_of(referenced->indexes, has_class);
           });
}

/// Returns whether the caller could gain the current role's privileges, or hidden keys of `tables`, by choosing the
/// functions that an operator class calls.
bool must_guard_user_classes(std::span<const Oid> tables, SessionContext& session) {
    const Catalog& catalog = session.catalog();
    const auto& classes = catalog.objects<OperatorClassDescriptor>();
    if (classes.begin() == classes.end()) return false;
    return std::ranges::any_of(tables, [&](Oid oid) {
        const RelationPtr table = catalog.relation(oid);
        if (!table || !has_key_with_user_class(*table, catalog)) return false;
        constexpr std::int16_t kWholeRow[] = {0};
        const Oid caller = session.roles().viewer();
        return !session.roles().may_show(oid, kWholeRow) ||
               (caller != kInvalidOid &&
                !authority_of(session).owns(caller, session.current_role()));
    });
}

Oid changed_table(const DeferredEvent& queued) {
    using enum ConstraintEvent::Kind;
    if (const TriggerEvent* trigger = as_trigger(queued)) return trigger->table->oid;
    const auto& event = std::get<ConstraintEvent>(queued);
    if (event.kind == kReferencing || event.kind == kUnique) return event.use.table->oid;
    return (event.partition ? event.partition : event.use.referenced)->oid;
}

/// Replaces the definitions in `use` with those of `catalog`. Returns false if the constraint is gone.
bool update_definitions(ForeignKeyUse& use, const Catalog& catalog) {
    const RelationPtr table = catalog.relation(use.table->oid);
    if (!table) return false;
    const auto found =
        std::ranges::find(table->constraints, use.constraint().oid, &ConstraintDescriptor::oid);
    if (found == table->constraints.end()) return false;
    use = foreign_key_use(table, static_cast<std::size_t>(found - table->constraints.begin()),
                          catalog);
    return true;
}

/// The transaction can have renamed or dropped something since the event was queued, and the SQL of
/// a check names tables and columns. Returns nullopt if the constraint or trigger is gone.
std::optional<DeferredEvent> with_present_definitions(DeferredEvent event, const Catalog& catalog) {
    if (const TriggerEvent* trigger = as_trigger(event)) {
        const RelationPtr table = catalog.relation(trigger->table->oid);
        if (!table ||
            std::ranges::count(table->triggers, trigger->trigger, &TriggerDescriptor::oid) == 0)
            return std::nullopt;
        return event;
    }
    if (!update_definitions(std::get<ConstraintEvent>(event).use, catalog)) return std::nullopt;
    return event;
}

/// Runs a deferred trigger as the role that has queued it. That role's search path applies too, or else the role that
/// commits could choose the functions that the trigger calls.
Status as_its_caller(const DeferredEvent& event, SessionContext& session, const auto& fire) {
    const TriggerEvent* trigger = as_trigger(event);
    if (!trigger || !trigger->caller || trigger->caller->role == session.current_role())
        return fire();
    if (!session.catalog().role(trigger->caller->role))
        return Error(SqlState::kUndefinedObject,
                     "the role that queued a deferred trigger has been dropped");
    const std::string_view outer = session.role_restriction();
    const std::string own_path = session.settings().value("search_path");
    ScopedRoleSwitch caller(trigger->caller->role, session,
                            outer.empty() ? kDefinerFunction : outer,
                            ScopedRoleSwitch::SearchPath::kKept);
    TRY(session.eval().set_setting("search_path", trigger->caller->search_path, true));
    TRY(fire());
    TRY(session.eval().set_setting("search_path", own_path, true));
    caller.keep_settings();
    return {};
}

}  // namespace

ConstraintQueries::ConstraintQueries(SessionContext& session, const SessionTransaction& transaction,
                                     const ReplayState& replay, Concealment& concealment,
                                     StatementRunner& runner, RoutineCalls& routines)
    : session_(session),
      transaction_(transaction),
      replay_(replay),
      concealment_(concealment),
      runner_(runner),
      routines_(routines),
      deferred_(session.temp()) {}

Result<bool> ConstraintQueries::hold(ForeignKeyUse& use) {
    const Transaction::RelationToLock tables[] = {
        {use.referenced->oid, RelationLockMode::kRowShare},
        {use.table->oid, RelationLockMode::kRowShare}};
    TRY(session_.transaction().hold_relations(tables));
    if (session_.catalog_state().is_newest()) return true;
    TRY(session_.catalog_state().load());
    return update_definitions(use, session_.catalog());
}

/// Constraints must see rows that other transactions have committed since the snapshot, at every isolation level.
Result<std::uint64_t> ConstraintQueries::run_as_owner(const RelationDescriptor& table,
                                                      std::string_view sql,
                                                      std::vector<Value> parameters) {
    const AsTableOwner owner(table, session_);
    return run_at(std::nullopt, {{table.oid}}, sql, std::move(parameters), nullptr);
}

Result<std::uint64_t> ConstraintQueries::inspect(std::vector<Oid> tables, std::string_view sql,
                                                 std::vector<Value> parameters,
                                                 std::vector<Value>* first_row,
                                                 const EmbeddedExpressions& embedded) {
    for (const Oid oid : tables)
        if (const RelationPtr each = catalog().relation(oid);
            each && is_of_another_session(*each, session_))
            return Error(SqlState::kFeatureNotSupported,
                         "cannot access temporary tables of other sessions");
    const RelationPtr table =
        session_.call_stack().is_unattended ? catalog().relation(tables.front()) : nullptr;
    std::uint64_t rows = 0;
    const auto query = [&]() -> Status {
        rows = TRY(run_at(std::nullopt, {std::move(tables), true, embedded}, sql,
                          std::move(parameters), first_row));
        return {};
    };
    if (!table) {
        TRY(query());
        return rows;
    }
    // A job's foreign key action can reach another role's table, whose index expressions must not run as the job's role.
    const AsTableOwner owner(*table, session_);
    TRY(with_safe_search_path(query));
    return rows;
}

Result<bool> ConstraintQueries::finds_in_snapshot(Oid table, std::string_view sql,
                                                  std::vector<Value> parameters,
                                                  const EmbeddedExpressions& embedded) {
    const Timestamp timestamp = session_.transaction().snapshot().timestamp;
    return TRY(run_at(timestamp, {{table}, true, embedded}, sql, std::move(parameters), nullptr)) >
           0;
}

Result<bool> ConstraintQueries::finds_and_locks(const RelationDescriptor& table,
                                                std::string_view sql, std::vector<Value> parameters,
                                                bool is_by_row_key) {
    std::optional<Timestamp> timestamp;
    if (session_.transaction().isolation() != IsolationLevel::kReadCommitted)
        timestamp = session_.transaction().snapshot().timestamp;
    const AsTableOwner owner(table, session_);
    // These reads need no validation at commit if a row is found, because locks protect the rows found.
    Transaction& transaction = session_.transaction();
    bool found = false;
    transaction.begin_guarded_reads();
    BOOST_SCOPE_EXIT_ALL(&) {
        transaction.end_guarded_reads(found);
    };
    if (!timestamp && is_by_row_key && !table.partition_key && !table.partition_bound) {
        // Remote rows that were locked in a batch are cached for the statement's snapshot. The locking clause
        // rechecks a row that has changed since then, so only a miss needs a newer snapshot.
        Result<std::uint64_t> rows =
            run_at(transaction.snapshot().timestamp, {{table.oid}}, sql, parameters, nullptr);
        if (rows.ok() && *rows > 0) return true;
        if (!rows.ok() && rows.error().state() != SqlState::kSnapshotTooOld)
            return rows.take_error();
    }
    found = TRY(run_at(timestamp, {{table.oid}}, sql, std::move(parameters), nullptr)) > 0;
    return found;
}

/// Without `timestamp`, the statement sees everything committed by the time its tables are locked.
Result<std::uint64_t> ConstraintQueries::run_at(std::optional<Timestamp> timestamp,
                                                GeneratedFor generated, std::string_view sql,
                                                std::vector<Value> parameters,
                                                std::vector<Value>* first_row) {
    const bool is_guarded = must_guard_user_classes(generated.tables, session_);
    const ScopedValue muted(notices_muted(), notices_muted() || is_guarded);
    const auto restricted =
        is_guarded ? std::make_unique<ScopedRoleSwitch>(session_.current_role(), session_)
                   : nullptr;
    if (restricted) TRY(restricted->use_safe_search_path());
    PreparedPtr prepared = TRY(runner_.planner().prepare_generated(sql, parameters, generated));
    if (PreparedPtr narrow = runner_.planner().plan_for_values(*prepared, parameters))
        prepared = std::move(narrow);
    StatementRun run = TRY(StatementRun::begin(*prepared, runner_));
    Snapshot snapshot = session_.transaction().advance_command();
    snapshot.timestamp = timestamp ? *timestamp : TRY(session_.transaction().current_timestamp());
    if (TRY(run.thaw_changed_partitions(snapshot, parameters)))
        return run_at(timestamp, std::move(generated), sql, std::move(parameters), first_row);
    ExecContext& context = run.open_at(snapshot);
    context.statement.parameters = std::move(parameters);
    context.statement.trigger_state = trigger_state;
    std::uint64_t rows = 0;
    CallbackSink counter([&](const Chunk& chunk) {
        if (rows == 0 && first_row && chunk.size > 0)
            for (const Vector& column : chunk.columns) first_row->push_back(column.value(0));
        rows += chunk.size;
        return Status();
    });
    const auto execute = [&]() -> Status {
        EventQueue events = TRY(run.run_operators(counter));
        return internal_events_.append(std::move(events), context.temp,
                                       context.settings.work_mem_bytes);
    };
    concealment_.note_plan(*run.plan());
    TRY(concealment_.is_active() && !prepared->tables.empty()
            ? concealment_.with_trusted_path(*prepared->tables.front().table, execute)
            : execute());
    return prepared->kind == ast::StatementKind::kSelect ? rows : context.statement.rows_affected;
}

Status ConstraintQueries::run_past(const HistoricalQuery& query, const ExecContext& outer,
                                   PushTarget& target) {
    Prepared prepared;
    // The enclosing statement owns the syntax tree.
    prepared.raw = {{std::shared_ptr<void>(), query.syntax}, prepared.kind};
    prepared.is_query = true;
    prepared.as_of_mode = AsOfMode::kStatement;
    prepared.variables = query.variables.get();
    for (const Value& value : outer.statement.parameters)
        prepared.parameters.push_back(value.type().oid);
    if (query.variables) prepared.parameters = query.variables->parameter_types();
    for (const OutputColumn& column : query.columns)
        prepared.fields.emplace_back().type = column.type;
    prepared.fixed_result = true;
    TRY(runner_.planner().plan(prepared));
    return TRY(StatementRun::begin(prepared, runner_)).run_within(outer, target);
}

bool ConstraintQueries::is_deferred(const ConstraintDescriptor& constraint) {
    if (!constraint.deferrable) return false;
    // The rows of one statement of the publisher arrive separately.
    if (replay_.is_apply_worker) return true;
    return deferred_.is_deferred(constraint.oid, constraint.deferred);
}

bool ConstraintQueries::is_deferred(const TriggerDescriptor& trigger) {
    if (!trigger.deferrable) return false;
    return deferred_.is_deferred(trigger.constraint, trigger.deferred);
}

Status ConstraintQueries::stamp_writes(const RelationDescriptor& table, const Chunk& rows) {
    if (replay_.origin.id != 0 || !table.primary_key() || table.temporary) return {};
    return WriteStamps(session_.transaction(), session_.database(), table).stamp(rows);
}

Result<TriggerOutcome> ConstraintQueries::fire(const TriggerCall& call) {
    // A subscription replicates rows, not statements.
    if (!call.trigger->each_row && replay_.is_apply_worker && !session_.call_stack().is_running() &&
        call.operation != "TRUNCATE")
        return TriggerOutcome();
    if (!concealment_.is_active()) return routines_.fire(call);
    TriggerOutcome outcome;
    TRY(concealment_.with_trusted_path(*call.table, [&]() -> Status {
        outcome = TRY(routines_.fire(call));
        return {};
    }));
    return outcome;
}

Chunk ConstraintQueries::fire_batched(const TriggerCall& call, const Chunk* before,
                                      const Chunk& after) {
    if (concealment_.is_active()) return {};  // fire() sets the search path
    return routines_.fire_batched(call, before, after);
}

bool& ConstraintQueries::notices_muted() {
    return concealment_.muted();
}

bool ConstraintQueries::has_deferred_events(Oid table) {
    return deferred_.has_unsettled(
        [&](const DeferredEvent& event) { return changed_table(event) == table; });
}

Status ConstraintQueries::defer(DeferredEvent event) {
    // In an apply worker, inspect() checks a deferred key as the owner of its table.
    const auto* check = std::get_if<ConstraintEvent>(&event);
    if (!check || check->kind != ConstraintEvent::Kind::kUnique || !replay_.is_apply_worker)
        TRY(check_unrestricted("fire deferred trigger", session_));
    concealment_.note_deferred();
    if (const TriggerEvent* trigger = as_trigger(event)) {
        const std::string& path = session_.settings().value("search_path");
        std::shared_ptr<const TriggerEvent::Caller>& caller = callers_[session_.current_role()];
        if (!caller || caller->search_path != path)
            caller = std::make_shared<const TriggerEvent::Caller>(
                TriggerEvent::Caller{session_.current_role(), path});
        const auto stamped = std::make_shared<TriggerEvent>(*trigger);
        stamped->caller = caller;
        event = std::shared_ptr<const TriggerEvent>(stamped);
    }
    return deferred_.add(std::move(event));
}

Status ConstraintQueries::settle_deferred(bool all) {
    if (deferred_.empty()) return {};
    auto is_due = [&](const DeferredEvent& event) {
        const TriggerEvent* trigger = as_trigger(event);
        return all || !(trigger ? is_deferred(trigger_of(*trigger))
                                : is_deferred(std::get<ConstraintEvent>(event).use.constraint()));
    };
    CheckBatch checks(session_.transaction(), *this, session_.format());
    TRY(concealment_.run_deferred([&]() -> Status {
        TRY(deferred_.for_each_unsettled(
            [&](std::size_t position, const DeferredEvent& queued) -> Status {
                TRY(session_.cancel_token().check());
                if (!is_due(queued)) return {};
                if (as_trigger(queued)) {
                    checks.add_trigger();
                    return {};
                }
                const auto event = with_present_definitions(queued, session_.catalog());
                return event ? checks.add(position, std::get<ConstraintEvent>(*event)) : Status();
            }));
        return checks.flush();
    }));
    TRY(deferred_.settle_due(
        is_due, [&](std::size_t position, const DeferredEvent& queued) -> Status {
            TRY(session_.cancel_token().check());
            const std::optional<DeferredEvent> event =
                with_present_definitions(queued, session_.catalog());
            if (!event || (!as_trigger(*event) &&
                           checks.has_passed(position, std::get<ConstraintEvent>(*event))))
                return {};
            TRY(as_its_caller(*event, session_, [&] {
                return concealment_.run_deferred(
                    [&] { return process_deferred_event(*event, *this, session_.format(), true); });
            }));
            return deferred_.add(take_events());
        }));
    if (transaction_.savepoint_depth() == 0) TRY(deferred_.discard_settled());
    return {};
}

Status ConstraintQueries::with_safe_search_path(const std::function<Status()>& work) {
    const Oid caller = session_.roles().viewer(), owner = session_.current_role();
    if (caller == kInvalidOid || authority_of(session_).owns(caller, owner)) return work();
    const ScopedRoleSwitch restricted(owner, session_);
    TRY(restricted.use_safe_search_path());
    return work();
}

Status ConstraintQueries::with_hidden_keys(const RelationDescriptor& table,
                                           const IndexDescriptor& index,
                                           const std::function<Status()>& work) {
    if (std::ranges::none_of(index.columns, &IndexColumn::user_class)) return work();
    std::vector<std::int16_t> columns;
    columns.reserve(index.columns.size());
    for (const IndexColumn& column : index.columns) columns.push_back(column.number);
    if (session_.roles().may_show(table.oid, columns)) return work();
    const ScopedValue muted(notices_muted(), true);
    const ScopedRoleSwitch restricted(session_.current_role(), session_);
    TRY(restricted.use_safe_search_path());
    return work();
}

Status ConstraintQueries::claim(std::string_view key) {
    TRY(session_.transaction().lock_row(key, RowLockMode::kUpdate));
    return {};
}

EventQueue ConstraintQueries::take_events() {
    return std::exchange(internal_events_, {});
}

Result<std::string> ConstraintQueries::describe_key(const IndexColumn& key,
                                                    const RelationDescriptor& table) {
    return print_key(key, table, portable_sql(session_));
}

const Catalog& ConstraintQueries::catalog() {
    return session_.catalog();
}

bool ConstraintQueries::may_show(Oid relation, std::span<const std::int16_t> columns) {
    return concealment_.admits_detail(relation, columns);
}

}  // namespace aerolith

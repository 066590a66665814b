#include "session/backend/backend.h"

#include "catalog/parameter_acl.h"
#include "catalog/tablespaces.h"
#include "catalog/text_search.h"
#include "common/qualified_name.h"
#include "ddl/objects/access_method.h"
#include "jobs/job_table.h"
#include "runtime/fiber.h"
#include "session/backend/dependency_guard.h"
#include "session/backend/stream_access.h"
#include "session/backend/temporary_tables.h"
#include "session/cancel_timer.h"
#include "session/monitor/stop_privilege.h"
#include "session/names.h"
#include "session/routines/routine_calls.h"
#include "session/run/measured_plan.h"
#include "session/run/script.h"
#include "session/run/statement_run.h"
#include "session/run/utility.h"
#include "storage/segments/segment_store.h"

namespace aerolith {
namespace {

/// Applies the restrictions of SET TRANSACTION to the settings that have the same effect.
Status check_mode_change(const TransactionOptions& wanted, SessionTransaction& transaction) {
    constexpr SqlState kTooLate = SqlState::kActiveSqlTransaction;
    const TransactionOptions current = transaction.current().options();
    const bool is_nested = transaction.savepoint_depth() > 0;
    if (current.read_only && !wanted.read_only && (is_nested || transaction.has_queried))
        return Error(kTooLate,
                     is_nested
                         ? "cannot set transaction read-write mode inside a read-only transaction"
                         : "transaction read-write mode must be set before any query");
    if (current.deferrable != wanted.deferrable && transaction.has_queried)
        return Error(kTooLate, "SET TRANSACTION [NOT] DEFERRABLE must be called before any query");
    if (current.isolation != wanted.isolation && transaction.has_queried)
        return Error(kTooLate, "SET TRANSACTION ISOLATION LEVEL must be called before any query");
    if (current.isolation != wanted.isolation && is_nested)
        return Error(kTooLate,
                     "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction");
    return {};
}

}  // namespace

Backend::Backend(Instance::Parts& node, SessionOptions options, Oid database, Oid role,
                 FiberExecutor& executor, std::int32_t process_id)
    : process_(node, std::move(options), database, role, executor, process_id),
      routines_(std::make_unique<RoutineCalls>(*this, catalog_.current())) {
    eval_.set_format(&settings_.format());
    settings_.on_valid_change = [this](const SettingSpec& spec, const std::string& value) {
        return setting_changed(spec, value);
    };
    settings_.may_set = [this](std::string_view name) { return may_set(name); };
}

bool Backend::may_set(std::string_view setting) {
    return roles_.is_superuser() ||
           (catalog_.current() && has_parameter_privilege(current_role(), setting, privilege::kSet,
                                                          *catalog_.current(), database()));
}

bool Backend::is_setting(std::string_view name) {
    return find_setting(name) != nullptr;
}

Backend::~Backend() {
    transaction_.rollback();
    portals_.close_all();
    if (catalog_.has_temporary_schema() && Fiber::current()) {
        if (transaction_.ensure().ok() && drop_temporary_objects(*this).ok())
            transaction_.commit().ok();
        else
            transaction_.rollback();
    }
    change_stream(*this).drop_temporary_slots(process_.id);
    log_.disconnected();
    std::lock_guard lock(process_.node.sessions_mutex);
    process_.node.sessions.erase(process_.id);
}

Status Backend::setting_changed(const SettingSpec& spec, const std::string& value) {
    if (!role_pinned_by_.empty() && !settings_.is_restoring() &&
        (spec.name == "role" || spec.name == "session_authorization"))
        return error(SqlState::kInsufficientPrivilege, "cannot set parameter \"{}\" within {}",
                     spec.name, role_pinned_by_);
    TRY(features_.check(&SessionHooks::before_setting, spec, value));
    if (spec.name == "role") return roles_.set_role(value);
    if (spec.name == "session_authorization") return roles_.set_session_authorization(value);
    // A rollback, RESET ALL or a stored setting must not make random() predictable.
    if (spec.name == "seed" && transaction_.is_open() && !settings_.is_restoring())
        eval_.seed_random(std::strtod(value.c_str(), nullptr));
    if (spec.name == "temp_file_limit") temp_.set_limit(std::stoll(value));
    if (spec.name == "search_path" && catalog_.current()) {
        settings_.set_internal("search_path", value);
        catalog_.resolve_search_path();
    }
    // Before the session's first statement the value is not validated, as in PostgreSQL.
    if (spec.name == "default_text_search_config" && transaction_.is_open() && catalog_.current() &&
        !settings_.is_restoring()) {
        const Result<std::vector<std::string>> name =
            split_name(value, NameKind::kInSchema, database_name());
        if (!name.ok() ||
            !get_text_search_object(fts::kRegconfig, *name, catalog(), search_path()).ok())
            return error(SqlState::kInvalidParameterValue,
                         "invalid value for parameter \"{}\": \"{}\"", spec.name, value);
    }
    if (spec.name == "default_tablespace" && !value.empty() && transaction_.is_open() &&
        catalog_.current() && !settings_.is_restoring() && !find_tablespace(value, catalog()))
        return error(SqlState::kInvalidParameterValue, "invalid value for parameter \"{}\": \"{}\"",
                     spec.name, value)
            .detail(fmt::format("Tablespace \"{}\" does not exist.", value));
    if (spec.name == "default_table_access_method" && transaction_.is_open() &&
        catalog_.current() && !settings_.is_restoring())
        TRY(check_default_access_method(value, *this));
    if (spec.name.starts_with("transaction_") && transaction_.is_open()) {
        TransactionOptions options = transaction().options();
        if (spec.name == "transaction_read_only") options.read_only = value == "on";
        if (spec.name == "transaction_deferrable") options.deferrable = value == "on";
        if (spec.name == "transaction_isolation") options.isolation = isolation_level_named(value);
        if (settings_.is_restoring()) {
            // This fails only for the isolation level, which is restored when the transaction has ended.
            (void)transaction().set_options(options);
        } else {
            TRY(check_mode_change(options, transaction_));
            TRY(transaction().set_options(options));
        }
        settings_.transaction_was_set(options, value == "read uncommitted");
    }
    return {};
}

void Backend::undo_settings(std::size_t kept) {
    if (setting_changes() <= kept) return;
    eval_.return_home();  // the rollback may send ParameterStatus
    settings_.rollback_to(kept);
}

Status Backend::report_access(std::span<const RelationAccess> accesses, Status allowed) {
    TRY(features_.check(&SessionHooks::before_access, accesses,
                        allowed.ok() ? nullptr : &allowed.error()));
    return allowed;
}

Status Backend::before_drop_database(const DatabaseDescriptor& database) {
    return features_.check(&SessionHooks::before_drop_database, database);
}

Status Backend::next_transaction() {
    TRY(record_utility_step(*this));
    TRY(hold_all_dependencies(*this));
    return transaction_.next();
}

Status Backend::catalog_changed() {
    catalog_.note_own_changes();
    return catalog_.load();
}

void Backend::notice(Diagnostic diagnostic) {
    if (!process_.client) return;
    log_.report(diagnostic, process_.use.text);
    if (!settings_.is_sent_to_client(diagnostic.severity)) return;
    if (routines_->concealment().is_silent()) return;
    eval_.return_home();
    process_.client->notice(diagnostic);
}

Result<Oid> Backend::temporary_schema() {
    return open_temporary_schema(*this);
}

Result<std::uint64_t> Backend::run_plan(const PhysicalPlanPtr& plan, PushTarget& target) {
    PlanStatistics statistics;
    StatementRun run(plan, *this);
    ExecContext& context = run.open_at(transaction().advance_command());
    context.statement.variables = frame_.embedding.values;
    PlanReport* const report = frame_.report;
    if (report) context.worker.statistics = &statistics;
    TRY(run.run(target));
    if (report) report->plan = measured_plan(*plan, report->verbose, &statistics);
    return context.statement.rows_affected;
}

ExecContext Backend::exec_context(const Snapshot& snapshot) {
    ExecContext context{transaction(), snapshot, eval_, temp_, {*process_.node.row_ids}};
    context.session.catalog = catalog_.current();
    context.session.views = &view_context_;
    context.settings.work_mem_bytes = settings_.hot().work_mem_bytes;
    context.settings.hash_mem_bytes = static_cast<std::size_t>(
        static_cast<double>(settings_.hot().work_mem_bytes) * settings_.hot().hash_mem_multiplier);
    context.settings.pending_list_bytes = settings_.hot().pending_list_bytes;
    context.session.internal = &constraints_;
    context.session.use = &process_.use;
    context.settings.enforces_foreign_keys = settings_.hot().enforces_foreign_keys;
    context.node.cluster = process_.node.storage->cluster();
    context.node.fragments = &process_.node.fragments;
    context.node.pending_lists = process_.node.folder.get();
    context.node.vectors = process_.node.vectors.get();
    context.session.database = process_.database;
    context.session.role = process_.role;
    context.session.trace = process_.trace();
    if (settings_.hot().counts_tables) {
        context.node.counts = &process_.node.counts;
        context.session.changes = &statistics_.counts();
    }
    return context;
}

std::unique_ptr<ExecContext> Backend::make_exec_context() {
    transaction().advance_command();
    return std::make_unique<ExecContext>(exec_context(transaction().snapshot()));
}

Result<Oid> Backend::new_oid() {
    return static_cast<Oid>(TRY(oids_.next(storage(), eval_.statement_time())));
}

double Backend::stored_bytes(const RelationDescriptor& table) {
    return static_cast<double>(parts().table_sizes->bytes(table.storage));
}

double Backend::segment_bytes() {
    return static_cast<double>(storage().store().segments().max_bytes());
}

JobOrigin Backend::job_origin() {
    JobOrigin origin{
        database(), session_role(), current_role(), {}, std::string(frame_.utility_text)};
    // Even the default is recorded: the owner of the database can store another path before the job resumes.
    origin.settings.push_back({"search_path", settings_.value("search_path")});
    for (const SettingSpec* spec : settings_.chosen())
        if (spec->context == SettingContext::kUser && is_session_scoped(*spec))
            origin.settings.push_back({std::string(spec->name), settings_.value(spec->name)});
    return origin;
}

int Backend::sessions_in(Oid database) {
    return static_cast<int>(std::ranges::count(process_.node.cluster_sessions.list(cancel_token()),
                                               database, &ActivityRecord::database));
}

Status Backend::terminate_sessions_in(Oid database) {
    ClusterSessions& nodes = process_.node.cluster_sessions;
    std::vector<ActivityRecord> sessions = nodes.list(cancel_token());
    std::erase_if(sessions, [&](const ActivityRecord& it) { return it.database != database; });
    for (const ActivityRecord& session : sessions)
        TRY(check_may_stop(*this, session.role, CancelReason::kAdministrator));
    for (const ActivityRecord& session : sessions)
        nodes.stop(session.process_id, CancelReason::kAdministrator, cancel_token());
    return {};
}

Status Backend::commit_separately(const CatalogChange& change, CancelToken* cancel) {
    constexpr std::chrono::seconds kMaxTimeout{10};
    TransactionManager& transactions = process_.transactions();
    const std::unique_ptr<SessionSlot> slot = transactions.attach_session(process_.id, cancel);
    eval_.return_home();
    const CancelTimer timer(process_.executor, slot->cancel(),
                            cancel ? std::chrono::seconds() : kMaxTimeout);
    const std::unique_ptr<Transaction> transaction = transactions.begin(*slot);
    TRY(transaction->begin_statement());
    CatalogStore store(*transaction, process_.database);
    const std::shared_ptr<Catalog> now = TRY(store.load(transactions.visible()));
    store.set_read_at(now->read_at());
    TRY(change(*now, store, *transaction));
    return transaction->commit();
}

Status Backend::run_script(std::string_view sql) {
    return run_extension_script(sql, *this);
}

Status Backend::check_routine(const FunctionDescriptor& function) {
    return settings_.boolean("check_function_bodies") ? routines_->check(function) : Status();
}

}  // namespace aerolith

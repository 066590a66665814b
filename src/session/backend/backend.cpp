#include "session/backend/backend.h"

#include "catalog/tablespaces.h"
#include "catalog/text_search.h"
#include "ddl/objects/access_method.h"
#include "runtime/fiber.h"
#include "session/backend/dependency_guard.h"
#include "session/feature.h"
#include "session/names.h"
#include "session/settings/setting_values.h"
#include "session/state/stream_access.h"
#include "session/state/temporary_tables.h"
#include "session/statements/session_statements.h"
#include "types/text/qualified_name.h"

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

std::vector<std::unique_ptr<SessionHooks>> make_hooks(Backend& session) {
    std::vector<std::unique_ptr<SessionHooks>> hooks;
    for (const Feature& feature : installed_features())
        if (feature.session_hooks) hooks.push_back(feature.session_hooks(session));
    return hooks;
}

}  // namespace

Backend::Backend(Instance::Parts& node, SessionOptions options, Oid database, Oid role,
                 FiberExecutor& executor, std::int32_t process_id)
    : SessionContext(node, std::move(options), database, role, executor, process_id),
      features_(make_hooks(*this)) {
    eval_.set_format(&settings().format());
    settings().on_valid_change = [this](const SettingSpec& spec, const std::string& value) {
        return setting_changed(spec, value);
    };
}

Backend::~Backend() {
    const SharedAllocations allocations;  // so that the temporary types can be freed
    transaction_.rollback();
    portals_.close_all();
    if (catalog_state().has_temporary_schema() && Fiber::current()) {
        if (transaction_.ensure().ok() && drop_temporary_objects(*this).ok())
            transaction_.commit().ok();
        else
            transaction_.rollback();
    }
    change_stream(*this).drop_temporary_slots(process().id);
    log_.disconnected();
    std::lock_guard lock(process().node.sessions_mutex);
    process().node.sessions.erase(process().id);
}

Status Backend::setting_changed(const SettingSpec& spec, const std::string& value) {
    if (!role_restriction().empty() && !settings().is_restoring() &&
        (spec.name == "role" || spec.name == "session_authorization"))
        return error(SqlState::kInsufficientPrivilege, "cannot set parameter \"{}\" within {}",
                     spec.name, role_restriction());
    TRY(features_.check(&SessionHooks::before_setting, spec, value));
    if (spec.name == "role") return roles().set_role(value);
    if (spec.name == "session_authorization") return roles().set_session_authorization(value);
    // A rollback, RESET ALL or a stored setting must not make random() predictable.
    if (spec.name == "seed" && transaction_.is_open() && !settings().is_restoring())
        eval_.seed_random(std::strtod(value.c_str(), nullptr));
    if (spec.name == "temp_file_limit") temp().set_limit(std::stoll(value));
    if (spec.name == "search_path" && catalog_state().current()) {
        settings().set_internal("search_path", value);
        catalog_state().resolve_search_path();
    }
    // Before the session's first statement the names of objects are not validated, as in PostgreSQL.
    const bool validates =
        transaction_.is_open() && catalog_state().current() && !settings().is_restoring();
    if (spec.name == "default_text_search_config" && validates) {
        const Result<std::vector<std::string>> name =
            split_name(value, NameKind::kInSchema, database_name());
        if (!name.ok() ||
            !get_text_search_object(fts::kRegconfig, *name, catalog(), search_path()).ok())
            return invalid_setting(spec, value);
    }
    if (spec.name == "default_tablespace" && !value.empty() && validates &&
        !find_tablespace(value, catalog()))
        return invalid_setting(spec, value)
            .detail(fmt::format("Tablespace \"{}\" does not exist.", value));
    if (spec.name == "default_table_access_method" && validates)
        TRY(check_default_access_method(value, *this));
    if (spec.name.starts_with("transaction_") && transaction_.is_open()) {
        TransactionOptions options = transaction().options();
        if (spec.name == "transaction_read_only") options.read_only = value == "on";
        if (spec.name == "transaction_deferrable") options.deferrable = value == "on";
        if (spec.name == "transaction_isolation") options.isolation = isolation_level_named(value);
        if (settings().is_restoring()) {
            // This fails only for the isolation level, which is restored when the transaction has ended.
            (void)transaction().set_options(options);
        } else {
            TRY(check_mode_change(options, transaction_));
            TRY(transaction().set_options(options));
        }
        settings().transaction_was_set(options, value == "read uncommitted");
    }
    return {};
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
    TRY(utilities_.record_step());
    TRY(hold_all_dependencies(*this));
    return transaction_.next();
}

void Backend::notice(Diagnostic diagnostic) {
    if (!process().client) return;
    log_.report(diagnostic, process().use.text);
    if (!settings().is_sent_to_client(diagnostic.severity)) return;
    if (!concealment_.admits_notice(diagnostic)) return;
    eval_.return_home();
    process().client->notice(diagnostic);
}

std::unique_ptr<ExecContext> Backend::make_exec_context() {
    transaction().advance_command();
    return std::make_unique<ExecContext>(runner_.exec_context(transaction().snapshot()));
}

Status Backend::check_routine(const FunctionDescriptor& function) {
    return settings().boolean("check_function_bodies") ? routines_.check(function) : Status();
}

Result<SettingChange> Backend::read_setting(const ast::SetStatement& statement) {
    SettingChange change;
    change.value = TRY(value_to_keep(statement, settings()));
    change.name = TRY(try_setting(statement.name, change.value, may_set(statement.name)));
    if (change.value)
        features_.notify(&SessionHooks::on_stored_setting, change.name, *change.value);
    if (change.name == "role" && change.value && *change.value != "none" &&
        !catalog().find_role(*change.value))
        notice(Severity::kNotice, fmt::format("role \"{}\" does not exist", *change.value));
    return change;
}

}  // namespace aerolith

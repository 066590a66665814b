#include "session/feature.h"
#include "ddl/access/disclose.h"
#include "ddl/objects/database.h"
#include "ddl/utility_binder.h"
#include "executor/expression/evaluator.h"
#include "features/database_copy/template_source.h"
#include "features/support/databases/copy_database.h"
#include "session/routines/routine_calls.h"
#include "session/state/session_context.h"
#include "session/state/statement_support.h"
#include "session/statements/session_statements.h"
#include "session/system_time.h"

namespace aerolith {

namespace {

Result<Timestamp> evaluate_template_time(const ast::Expr& time, SessionContext& session) {
    UtilityBinder binder(session.bind_environment());
    const ExprPtr bound = TRY(binder.coercer().resolve_unknown(
        TRY(binder.bind_table_expression(time, nullptr, {}, ExprPlace::kSystemTime))));
    const Value value = TRY(evaluate_scalar(*bound, *session.make_exec_context()));
    if (value.is_null())
        return Error(SqlState::kInvalidParameterValue, "AS OF SYSTEM TIME must not be NULL");
    const FormatSettings& format = session.eval().format();
    return parse_system_time(printed_text(value, format), format);
}

/// Makes the copy as audited as its source, although PostgreSQL copies no settings. Fails with 42501 if the source has
/// audit settings for single roles, unless a superuser copies it.
Status keep_audit_settings(const DatabaseDescriptor& source, DatabaseDescriptor& copy,
                           SessionContext& session) {
    const auto is_of_audit = [](std::string_view setting) {
        return setting.starts_with("pgaudit.");
    };
    std::ranges::copy_if(source.settings, std::back_inserter(copy.settings), is_of_audit);
    if (session.roles().is_superuser()) return {};
    for (const auto& [oid, role] : session.catalog().roles())
        for (const auto& [database, settings] : role->settings)
            if (database == source.oid && std::ranges::any_of(settings, is_of_audit))
                return error(SqlState::kInsufficientPrivilege,
                             "permission denied to copy database \"{}\"", source.name)
                    .detail(fmt::format("The copy would lack the audit settings of role \"{}\".",
                                        role->name))
                    .hint(
                        "A superuser can copy the database, or move the settings to it with ALTER "
                        "DATABASE.");
    return {};
}

Result<std::string> execute_create_database(const ast::Statement& syntax, SessionContext& session) {
    const std::string command = "CREATE DATABASE";
    const auto& statement = syntax.as<ast::CreateDatabaseStatement>();
    TRY(require_writable(command, session));
    // The copy commits on its own, so an enclosing statement could not roll it back.
    if (session.call_stack().is_running())
        return error(SqlState::kActiveSqlTransaction, "{} cannot be executed from a function",
                     command);
    NewDatabase checked = TRY(check_create_database(statement, session));
    TRY(keep_audit_settings(*checked.source, checked.database, session));
    TRY(disclose({ValueExit::kCopy}, session));
    std::optional<Timestamp> as_of;
    if (statement.as_of) as_of = TRY(evaluate_template_time(*statement.as_of, session));
    // Earlier statements of a pipeline, such as DROP DATABASE, may hold locks that the copy needs.
    if (session.transaction().has_writes()) TRY(session.next_transaction());
    // An attempt that shares rows fails if they move meanwhile. The last one copies them.
    constexpr int kSharingAttempts = 4;
    for (int attempt = 0;; ++attempt) {
        const bool may_share = attempt < kSharingAttempts;
        TemplateSource source(checked, as_of, may_share, session);
        Status copied = copy_database(source, checked.database, command, session);
        if (!copied.ok() && may_share && copied.error().state() == SqlState::kSerializationFailure)
            continue;
        TRY(std::move(copied));
        for (Error& warning : source.take_warnings()) warn(std::move(warning), session);
        return command;
    }
}

}  // namespace

Feature database_copy_feature() {
    return {.statements = {{.kind = ast::StatementKind::kCreateDatabase,
                            .handler = with_components<execute_create_database>,
                            .is_ddl = true}}};
}

}  // namespace aerolith

#include "ddl/objects/database.h"
#include "features/database_copy/copy_database.h"
#include "features/database_copy/template_source.h"
#include "session/routines/routine_calls.h"
#include "session/state/statement_support.h"
#include "session/statements/session_statements.h"

namespace aerolith {

Result<std::string> execute_create_database(const ast::Statement& syntax, SessionContext& session) {
    const std::string command = "CREATE DATABASE";
    TRY(require_writable(command, session));
    // The copy commits on its own, so an enclosing statement could not roll it back.
    if (session.call_stack().is_running())
        return error(SqlState::kActiveSqlTransaction, "{} cannot be executed from a function",
                     command);
    NewDatabase checked =
        TRY(check_create_database(syntax.as<ast::CreateDatabaseStatement>(), session));
    // Earlier statements of a pipeline, such as DROP DATABASE, may hold locks that the copy needs.
    if (session.transaction().has_writes()) TRY(session.next_transaction());
    // The sessions of background jobs have no client address, and do not prevent a copy.
    const auto count_clients = [&]() -> Result<int> {
        return static_cast<int>(std::ranges::count_if(
            session.parts().cluster_sessions.list(session.cancel_token()),
            [&](const ActivityRecord& other) {
                return other.database == checked.source->oid && !other.client_address.empty() &&
                       other.process_id != session.process().id;
            }));
    };
    TRY(await_unused(*checked.source, "source database", count_clients, session));
    TemplateSource source(checked.source);
    TRY(copy_database(source, std::move(checked.database), command, session));
    return command;
}

}  // namespace aerolith

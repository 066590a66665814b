#include "common/assert.h"
#include "parser/ast/maintenance.h"
#include "session/backend/backend.h"
#include "session/backend/temporary_tables.h"
#include "session/statements/session_statements.h"
#include "txn/locks/lock_manager.h"

namespace aerolith {
namespace {

Status discard_everything(Backend& session) {
    if (session.in_transaction_block())
        return Error(SqlState::kActiveSqlTransaction,
                     "DISCARD ALL cannot run inside a transaction block");
    session.portals().close_cursors();
    for (std::string_view name : {"session_authorization", "role"})
        TRY(session.settings().reset(*find_setting(name)));
    session.settings().reset_all();
    session.prepared_statements().close_all();
    session.storage().transactions().lock_manager().release_all_advisory(
        session.process().slot->locks());
    session.notifications().pending().add(PendingNotifications::Kind::kUnlistenAll);
    session.sequence_cache().clear();
    return drop_temporary_objects(session);
}

}  // namespace

Result<std::string> execute_discard(const ast::Statement& syntax, std::string_view,
                                    Backend& session, Client&) {
    const auto& statement = syntax.as<ast::DiscardStatement>();
    switch (statement.target) {
        case ast::DiscardTarget::kAll:
            TRY(discard_everything(session));
            return std::string("DISCARD ALL");
        case ast::DiscardTarget::kPlans:
            for (auto& [name, prepared] : session.prepared_statements().all())
                prepared->catalog_version = prepared->catalog_number = 0;
            session.query_cache().clear();
            return std::string("DISCARD PLANS");
        case ast::DiscardTarget::kSequences:
            session.sequence_cache().clear();
            return std::string("DISCARD SEQUENCES");
        case ast::DiscardTarget::kTemp:
            TRY(drop_temporary_objects(session));
            return std::string("DISCARD TEMP");
    }
    UNREACHABLE();
}

}  // namespace aerolith

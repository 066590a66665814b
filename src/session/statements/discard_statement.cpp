#include "common/assert.h"
#include "parser/ast/maintenance.h"
#include "session/run/query_cache.h"
#include "session/state/portals.h"
#include "session/state/session_notifications.h"
#include "session/state/temporary_tables.h"
#include "session/statements/session_statements.h"
#include "txn/locks/lock_manager.h"

namespace aerolith {

Result<std::string> execute_discard(const ast::Statement& syntax, SessionContext& session,
                                    Portals& portals, PreparedStatements& statements,
                                    QueryCache& query_cache, SessionNotifications& notifications,
                                    SequenceCache& sequences) {
    const auto& statement = syntax.as<ast::DiscardStatement>();
    switch (statement.target) {
        case ast::DiscardTarget::kAll:
            if (session.in_transaction_block())
                return Error(SqlState::kActiveSqlTransaction,
                             "DISCARD ALL cannot run inside a transaction block");
            portals.close_cursors();
            for (std::string_view name : {"session_authorization", "role"})
                TRY(session.settings().reset(*find_setting(name)));
            session.settings().reset_all();
            statements.close_all();
            session.storage().transactions().lock_manager().release_all_advisory(
                session.process().slot->locks());
            notifications.add(SessionNotifications::Kind::kUnlistenAll);
            sequences.clear();
            TRY(drop_temporary_objects(session));
            return std::string("DISCARD ALL");
        case ast::DiscardTarget::kPlans:
            for (auto& [name, prepared] : statements.all())
                prepared->catalog_version = prepared->catalog_number = 0;
            query_cache.clear();
            return std::string("DISCARD PLANS");
        case ast::DiscardTarget::kSequences:
            sequences.clear();
            return std::string("DISCARD SEQUENCES");
        case ast::DiscardTarget::kTemp:
            TRY(drop_temporary_objects(session));
            return std::string("DISCARD TEMP");
    }
    UNREACHABLE();
}

}  // namespace aerolith

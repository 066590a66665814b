#pragma once

#include "parser/ast/prepare.h"
#include "parser/ast/setting.h"
#include "portal/client.h"
#include "session/state/session_context.h"

// The handlers of the statements that change or read the state of the session. Each returns the command tag, or an
// empty string if it has already sent it. backend/statement_list.cpp lists them.
namespace aerolith {

class PortalRunner;
class Portals;
class PreparedStatements;
class QueryCache;
class RoutineCalls;
class SequenceCache;
class SessionFeatures;
class SessionNotifications;
class SessionStatistics;
class SessionTransaction;
class StatementRunner;
class UtilityRunner;

/// Evaluates the arguments of EXECUTE and converts them to the parameter types of `prepared`.
Result<std::vector<Value>> arguments_of(const ast::ExecuteStatement& statement,
                                        const Prepared& prepared, StatementContext& session);

Result<std::string> execute_set(const ast::Statement& statement, SessionContext& session,
                                SessionTransaction& transaction);
Result<std::string> execute_alter_system(const ast::Statement& statement, SessionContext& session,
                                         SessionFeatures& features);
Result<std::string> execute_show(const ast::Statement& statement, SessionContext& session,
                                 Client& client);
Result<std::string> execute_prepare(const ast::Statement& statement, std::string_view text,
                                    SessionContext& session, SessionTransaction& transaction,
                                    PreparedStatements& statements, StatementRunner& runner);
Result<std::string> execute_execute(const ast::Statement& statement, std::string_view text,
                                    SessionContext& session, PreparedStatements& statements,
                                    SessionStatistics& statistics, PortalRunner& queries,
                                    UtilityRunner& utilities, Client& client);
Result<std::string> execute_deallocate(const ast::Statement& statement,
                                       PreparedStatements& statements);
Result<std::string> execute_declare_cursor(const ast::Statement& statement, std::string_view text,
                                           SessionContext& session, StatementRunner& runner,
                                           PortalRunner& cursors);
Result<std::string> execute_fetch(const ast::Statement& statement, CatalogView& session,
                                  PortalRunner& cursors, Client& client);
Result<std::string> execute_close(const ast::Statement& statement, Portals& portals);
Result<std::string> execute_discard(const ast::Statement& statement, SessionContext& session,
                                    Portals& portals, PreparedStatements& statements,
                                    QueryCache& query_cache, SessionNotifications& notifications,
                                    SequenceCache& sequences);
Result<std::string> execute_copy(const ast::Statement& statement, SessionContext& session,
                                 StatementRunner& runner, Client& client);
/// Runs COPY FROM STDIN for a subscription, regardless of the privileges and policies of `table`.
/// REQUIRES: the table is locked, and the current role owns it.
Status copy_into_replica(const RelationPtr& table, ast::List<ast::Identifier> columns,
                         SessionContext& session, StatementRunner& runner, Client& source);
/// Returns the result column of EXPLAIN, which has the type text, json or xml.
ResultField explain_field(const ast::Statement& statement);
/// Returns the result columns of SHOW.
std::vector<ResultField> show_fields(const ast::ShowStatement& statement,
                                     SessionSettings& settings);
Result<std::string> execute_explain(const ast::Statement& statement, SessionContext& session,
                                    PreparedStatements& statements, StatementRunner& runner,
                                    Client& client);
Result<std::string> execute_job(const ast::Statement& statement, SessionContext& session);
Result<std::string> execute_lock(const ast::Statement& statement, SessionContext& session);
Result<std::string> execute_notify(const ast::Statement& statement,
                                   SessionNotifications& notifications);
Result<std::string> execute_listen(const ast::Statement& statement,
                                   SessionNotifications& notifications);
Result<std::string> execute_unlisten(const ast::Statement& statement,
                                     SessionNotifications& notifications);
Result<std::string> execute_do(const ast::Statement& statement, CatalogView& session,
                               RoutineCalls& routines);
Result<std::string> execute_call(const ast::Statement& statement, SessionContext& session,
                                 RoutineCalls& routines, Client& client);
Result<std::string> execute_set_constraints(const ast::Statement& statement,
                                            StatementContext& session,
                                            SessionTransaction& transaction);

/// Returns the value that SET assigns. The names in search_path keep their quotes, so that they read back the same.
std::string setting_text(const ast::SetStatement& statement);

/// Returns the value that ALTER SYSTEM, ALTER ROLE or ALTER DATABASE stores, or nullopt for RESET.
Result<std::optional<std::string>> value_to_keep(const ast::SetStatement& statement,
                                                 SessionSettings& settings);

}  // namespace aerolith

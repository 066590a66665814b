#pragma once

#include "parser/ast/prepare.h"
#include "parser/ast/setting.h"
#include "session/backend/backend.h"
#include "session/feature.h"

namespace aerolith {

/// Returns the handler for `kind`, or nullptr if statements of this kind have no SessionStatementHandler.
SessionStatementHandler find_session_statement(ast::StatementKind kind);
/// Returns whether the node must catch up with catalog changes committed on other nodes before running the statement.
/// Returns false for statements that depend only on session state.
bool needs_newest_catalog(const ast::Statement& statement, Backend& session);
/// Sets the result columns of SHOW, EXPLAIN, EXECUTE, FETCH and the statements of features, for Describe. Leaves
/// `description` unchanged for other statements.
void describe_session_statement(const ast::Statement& statement, Backend& session,
                                Session::StatementDescription& description);

/// Returns the type of each value, such as the parameters of a query inside another statement.
std::vector<Oid> types_of(std::span<const Value> values);
/// Evaluates the arguments of EXECUTE and converts them to the parameter types of `prepared`.
Result<std::vector<Value>> arguments_of(const ast::ExecuteStatement& statement,
                                        const Prepared& prepared, Backend& session);

Result<std::string> execute_set(const ast::Statement& statement, std::string_view text,
                                Backend& session, Client& client);
Result<std::string> execute_alter_system(const ast::Statement& statement, std::string_view text,
                                         Backend& session, Client& client);
Result<std::string> execute_show(const ast::Statement& statement, std::string_view text,
                                 Backend& session, Client& client);
Result<std::string> execute_prepare(const ast::Statement& statement, std::string_view text,
                                    Backend& session, Client& client);
Result<std::string> execute_execute(const ast::Statement& statement, std::string_view text,
                                    Backend& session, Client& client);
Result<std::string> execute_deallocate(const ast::Statement& statement, std::string_view text,
                                       Backend& session, Client& client);
Result<std::string> execute_declare_cursor(const ast::Statement& statement, std::string_view text,
                                           Backend& session, Client& client);
Result<std::string> execute_fetch(const ast::Statement& statement, std::string_view text,
                                  Backend& session, Client& client);
Result<std::string> execute_close(const ast::Statement& statement, std::string_view text,
                                  Backend& session, Client& client);
Result<std::string> execute_discard(const ast::Statement& statement, std::string_view text,
                                    Backend& session, Client& client);
Result<std::string> execute_copy(const ast::Statement& statement, std::string_view text,
                                 Backend& session, Client& client);
/// Runs COPY FROM STDIN for a subscription, regardless of the privileges and policies of `table`.
/// REQUIRES: the table is locked, and the current role owns it.
Status copy_into_replica(const RelationPtr& table, ast::List<ast::Identifier> columns,
                         Backend& session, Client& source);
/// Returns the type of EXPLAIN's result column: text, json or xml.
Oid explained_type(const ast::Statement& statement);
Result<std::string> execute_explain(const ast::Statement& statement, std::string_view text,
                                    Backend& session, Client& client);
Result<std::string> execute_job(const ast::Statement& statement, std::string_view text,
                                Backend& session, Client& client);
Result<std::string> execute_lock(const ast::Statement& statement, std::string_view text,
                                 Backend& session, Client& client);
Result<std::string> execute_notify(const ast::Statement& statement, std::string_view text,
                                   Backend& session, Client& client);
Result<std::string> execute_listen(const ast::Statement& statement, std::string_view text,
                                   Backend& session, Client& client);
Result<std::string> execute_unlisten(const ast::Statement& statement, std::string_view text,
                                     Backend& session, Client& client);
Result<std::string> execute_do(const ast::Statement& statement, std::string_view text,
                               Backend& session, Client& client);
/// Determines the parameter types and result columns of a CALL in a Parse message.
Status prepare_call(Prepared& prepared, Backend& session);
Result<std::string> execute_call(const ast::Statement& statement, std::string_view text,
                                 Backend& session, Client& client);
Result<std::string> execute_set_constraints(const ast::Statement& statement, std::string_view text,
                                            Backend& session, Client& client);

/// Returns the value that SET assigns. The names in search_path keep their quotes, so that they read back the same.
std::string setting_text(const ast::SetStatement& statement);

}  // namespace aerolith

#pragma once

#include "parser/ast/prepare.h"
#include "session/backend/backend.h"

namespace aerolith {

/// A statement about the session itself. Returns its tag; empty when it has already completed
/// towards the client.
using SessionStatementHandler = Result<std::string> (*)(const ast::Statement& statement,
                                                        std::string_view text, Backend& session,
                                                        Client& client);

/// Null: not of this list.
SessionStatementHandler find_session_statement(ast::StatementKind kind);
/// Whether the statement has to see what others have committed to the catalog; of the others the
/// session itself knows enough, so that nobody has to be asked.
bool needs_newest_catalog(const ast::Statement& statement, Backend& session);
/// Rows that SHOW, EXPLAIN, EXECUTE and FETCH will return, for Describe.
void describe_session_statement(const ast::Statement& statement, Backend& session,
                                Session::StatementDescription& description);

/// For the parameters of a query inside another statement.
std::vector<Oid> types_of(std::span<const Value> values);
/// What EXECUTE gives its statement, in the types that this wants.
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
/// Of the one column of an EXPLAIN.
Oid explained_type(const ast::Statement& statement);
Result<std::string> execute_explain(const ast::Statement& statement, std::string_view text,
                                    Backend& session, Client& client);
/// The columns that BACKUP and its kin answer with.
std::vector<ResultField> backup_fields();
Result<std::string> execute_backup(const ast::Statement& statement, std::string_view text,
                                   Backend& session, Client& client);
Result<std::string> execute_create_database(const ast::Statement& statement, std::string_view text,
                                            Backend& session, Client& client);
Result<std::string> execute_undrop(const ast::Statement& statement, std::string_view text,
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
/// Of a CALL that a client parses: the types of its parameters, and the row that it answers with.
Status prepare_call(Prepared& prepared, Backend& session);
Result<std::string> execute_call(const ast::Statement& statement, std::string_view text,
                                 Backend& session, Client& client);
Result<std::string> execute_set_constraints(const ast::Statement& statement, std::string_view text,
                                            Backend& session, Client& client);

}  // namespace aerolith

#pragma once

#include "executor/statements/statement_context.h"
#include "parser/ast/database.h"

namespace aerolith {

/// A checked CREATE DATABASE statement.
struct NewDatabase {
    DatabaseDescriptor database;  ///< has no OID yet
    DatabasePtr source;           ///< the template
};

/// Checks the options, and that the current role may create the database from its template.
Result<NewDatabase> check_create_database(const ast::CreateDatabaseStatement& statement,
                                          StatementContext& context);

/// Waits up to five seconds, as PostgreSQL does, until `count_sessions` returns 0. Then fails with
/// 55006 if the database has sessions or prepared transactions. `noun` is "database" or "source
/// database".
Status await_unused(const DatabaseDescriptor& database, std::string_view noun,
                    const std::function<Result<int>()>& count_sessions, StatementContext& context);

/// Returns the error 42P04.
Error database_exists(std::string_view name);

}  // namespace aerolith

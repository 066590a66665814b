#pragma once

#include "ddl/statement_context.h"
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

/// Returns the 42P04 error "database ... already exists".
Error database_exists(std::string_view name);

/// Executes ALTER DATABASE ... RENAME TO. Fails with 55006 if a session on any node stays connected to the database.
Status rename_database(std::string_view name, std::string_view new_name, StatementContext& context);

}  // namespace aerolith

#pragma once

#include "server/migrate/migration.h"

namespace aerolith::migrate {

/// The definitions of the source database, after a trial on the target.
struct CheckedSchema {
    /// The result of schema_fingerprint() from before the dump, so that no later change is missed.
    std::string fingerprint;
    /// The locale clauses of CREATE DATABASE.
    std::string locale;
    std::string dump;
    /// The number of statements that failed in the trial.
    std::size_t skipped = 0;
};

/// Runs all checks and prints their findings. Roles and schema are tried in a transaction that is rolled back, in a
/// scratch database unless the target database exists. Fails if the migration cannot start.
Result<CheckedSchema> check_migration(Migration& migration);

/// Creates the target database if necessary, and then the roles, the schema and the state in one transaction.
Status copy_schema(Migration& migration, const CheckedSchema& schema);

}  // namespace aerolith::migrate

#pragma once

#include "server/migrate/migration.h"

namespace aerolith::migrate {

/// Returns a JSON object that maps each role and user-defined object of the source to a hash of its catalog rows.
/// Tables also have the identifiers that reveal a rewrite. Temporary objects are omitted. Unlike pg_dump, it needs no
/// new connection, so it works while the database is closed.
Result<std::string> schema_fingerprint(Connection& source);

/// Returns the statement that stores `fingerprint` in the state of the migration.
Result<std::string> fingerprint_script(Connection& target, const std::string& fingerprint);

/// Fails with 55000 and lists the objects if the source no longer has the stored fingerprint.
Status check_schema_unchanged(Migration& migration);

}  // namespace aerolith::migrate

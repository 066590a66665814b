#pragma once

#include "server/migrate/preflight.h"

namespace aerolith::migrate {

/// Returns the statements that create the source's roles, and give the current database of `target` the owner,
/// privileges and settings of the source database. Unlike the output of pg_dumpall, they leave existing roles unchanged.
/// Each statement has a heading like those of pg_dump. The script contains password hashes.
Result<std::string> globals_script(Connection& source, Connection& target);

/// Notes the roles that exist on both sides, and whether passwords can be copied.
Status check_roles(Connection& source, Connection& target, Findings& findings);

/// Returns "pg_authid" if the role of `source` can read password hashes, and otherwise "pg_roles".
Result<std::string> role_catalog(Connection& source);

}  // namespace aerolith::migrate

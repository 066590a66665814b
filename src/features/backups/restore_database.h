#pragma once

#include "backup/backup.h"

namespace aerolith {

class SessionContext;

/// Restores `task.databases` alongside the existing databases, under new OIDs, each in its own transaction. If only one
/// database is restored, a non-empty `new_name` renames it.
///
/// Roles are matched by name. Fails with 42704 if a role that a database refers to does not exist,
/// and with 42P04 if a name is taken.
Result<RestorePoint> restore_databases(const RestoreTask& task, const std::string& new_name,
                                       SessionContext& session);

}  // namespace aerolith

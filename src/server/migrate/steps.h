#pragma once

#include "server/migrate/migration.h"

namespace aerolith::migrate {

/// Starts a migration or resumes it from its stored phase, and advances it as far as `options` request.
Status run_migration(const MigrationOptions& options);

}  // namespace aerolith::migrate

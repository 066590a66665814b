#pragma once

#include "server/migrate/migration.h"

namespace aerolith::migrate {

/// Closes the source database, transfers its last changes, and commits Phase::kSwitched on the target. A failure before
/// that commit reopens the source. If the outcome of the commit is unknown, the source stays closed until the next run.
Status cut_over(Migration& migration);

/// Lets the source database accept connections again. REQUIRES: Phase::kSwitched was not committed.
Status reopen_source(Migration& migration);

}  // namespace aerolith::migrate

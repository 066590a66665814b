#pragma once

#include "server/migrate/migration.h"

namespace aerolith::migrate {

/// Shows a progress bar until all streamed tables are copied. Like the other functions here, fails if the source's
/// schema changes, the slot is lost, or the subscription is disabled or keeps failing.
Status await_initial_copy(Migration& migration);

/// Shows the lag until the target is at most a few seconds behind.
Status await_small_lag(Migration& migration);

/// Shows the lag until a failure occurs.
Status follow_changes(Migration& migration);

}  // namespace aerolith::migrate

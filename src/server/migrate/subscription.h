#pragma once

#include "server/migrate/migration.h"

namespace aerolith::migrate {

/// Creates the publication, the slot and the subscription, or updates their lists of tables.
Status subscribe(Migration& migration);

/// Drops the subscription, the slot, the publication and the stored state, as far as they exist.
Status clean_up(Migration& migration);

/// Returns a flushed WAL position of the source that follows every transaction committed so far.
Result<std::string> mark_position(Migration& migration);

/// Returns how many bytes of WAL before `position` the target has not confirmed. Fails if the slot is lost.
Result<std::uint64_t> lag_behind(Migration& migration, const std::string& position);

/// Waits until the target has applied every transaction that was committed before the call. Fails with 55P03 after
/// `deadline`.
Status catch_up(Migration& migration, Deadline deadline);

}  // namespace aerolith::migrate

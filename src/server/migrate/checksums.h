#pragma once

#include "server/migrate/migration.h"
#include "server/migrate/relations.h"

namespace aerolith::migrate {

/// Compares the row counts and checksums of `table` in the current transactions of both sides. Prints a difference,
/// and returns whether the sides are equal.
Result<bool> compare_table(Migration& migration, const SourceRelation& table);

/// Compares all streamed tables while the source is in use, and fails with XX001 if any differs. Writes to one table
/// at a time wait until the target has caught up, but not while the checksums are computed.
Status verify_streamed_tables(Migration& migration);

}  // namespace aerolith::migrate

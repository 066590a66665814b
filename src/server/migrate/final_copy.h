#pragma once

#include "server/migrate/migration.h"

namespace aerolith::migrate {

/// Transfers the data that logical replication does not carry: the tables that are not streamed, large objects,
/// sequences and materialized views. REQUIRES: the source is closed, and the target is in a transaction.
Status copy_unstreamed_data(Migration& migration);

}  // namespace aerolith::migrate

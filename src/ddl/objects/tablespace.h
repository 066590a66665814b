#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Returns the OID of a tablespace. Fails with 42704 if it does not exist, with 22023 for pg_global, and with 42501
/// unless it is that of the current database or the current role has the CREATE privilege on it.
Result<Oid> usable_tablespace(std::string_view name, StatementContext& context);

/// Returns the `tablespace` field of a table or index whose TABLESPACE clause has `name`. An empty name selects
/// default_tablespace. Fails like usable_tablespace().
Result<Oid> choose_tablespace(std::string_view name, StatementContext& context);

/// Like choose_tablespace(), for a new table or index. Fails with 0A000 if it is partitioned and the database's tablespace
/// is selected explicitly, because its partitions could not inherit that choice.
Result<Oid> initial_tablespace(std::string_view name, bool is_partitioned,
                               StatementContext& context);

}  // namespace aerolith

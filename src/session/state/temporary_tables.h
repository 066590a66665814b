#pragma once

#include "catalog/descriptors.h"
#include "common/result.h"

namespace aerolith {

class SessionContext;
class StatementContext;

/// Returns the schema for a new temporary object, and creates that schema on first use. Fails with 42501 if the current
/// role lacks the TEMPORARY privilege on the database.
Result<Oid> open_temporary_schema(SessionContext& session);
/// Applies ON COMMIT DELETE ROWS and ON COMMIT DROP. Call it before the transaction commits.
Status end_temporary_tables(SessionContext& session);
Status drop_temporary_objects(StatementContext& session);
/// Returns whether the transaction has used, created or dropped a temporary object.
Result<bool> uses_temporary_objects(SessionContext& session);

}  // namespace aerolith

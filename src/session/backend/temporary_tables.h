#pragma once

#include "catalog/descriptors.h"
#include "common/result.h"

namespace aerolith {

class Backend;

/// Returns the schema for a new temporary object, and creates that schema on first use.
/// 42501: the current role lacks the TEMPORARY privilege on the database.
Result<Oid> open_temporary_schema(Backend& backend);
/// ON COMMIT DELETE ROWS and DROP.
Status end_temporary_tables(Backend& backend);
Status drop_temporary_objects(Backend& backend);
/// Whether the transaction has.
Result<bool> uses_temporary_objects(Backend& backend);

}  // namespace aerolith

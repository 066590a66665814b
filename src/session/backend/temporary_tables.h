#pragma once

#include "catalog/descriptors.h"
#include "common/result.h"

namespace aerolith {

class Backend;

/// The schema of the session's temporary objects, made when there is none.
Result<Oid> open_temporary_schema(Backend& backend);
/// ON COMMIT DELETE ROWS and DROP.
Status end_temporary_tables(Backend& backend);
Status drop_temporary_objects(Backend& backend);
/// Whether the transaction has.
Result<bool> uses_temporary_objects(Backend& backend);

}  // namespace aerolith

#pragma once

#include "common/result.h"
#include "types/datum.h"
#include "types/type.h"

namespace aerolith {

/// Fails with 42804 if `value` contains a composite value whose fields differ from those of its type.
Status check_current_layout(Oid type, Datum value);

}  // namespace aerolith

#pragma once

#include "executor/context.h"
#include "planner/nodes/scan.h"
#include "storage/encoding/key_value.h"

namespace aerolith {

/// Splits the key spans of a scan into about `parts` spans of roughly equal size in bytes, in scan order.
Result<std::vector<KeySpan>> divide_scan(const PhysicalScan& scan, std::size_t parts,
                                         ExecContext& context);

}  // namespace aerolith

#pragma once

#include "executor/context.h"
#include "planner/nodes/scan.h"
#include "storage/encoding/key_value.h"

namespace aerolith {

/// Returns the key spans that a scan must read for the current parameter values, in index order. The result is empty if
/// no key can match, as in a comparison with NULL.
/// If all spans are those of a spatial search, and so start with a whole SpatialKey, stores the search in `spatial`.
Result<std::vector<KeySpan>> key_spans(const PhysicalScan& scan, ExecContext& context,
                                       std::optional<SpatialQuery>* spatial = nullptr);
/// Returns the key prefixes formed by the scan's equality conditions. REQUIRES: the scan has no other bounds.
Result<std::vector<std::string>> key_prefixes(const PhysicalScan& scan, ExecContext& context);
/// Returns the key of a unique lookup, or an empty string if no row can match.
Result<std::string> lookup_key(const PhysicalScan& scan, ExecContext& context);

}  // namespace aerolith

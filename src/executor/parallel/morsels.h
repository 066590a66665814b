#pragma once

#include "executor/context.h"
#include "planner/nodes/hash_join.h"
#include "planner/nodes/scan.h"
#include "storage/encoding/key_value.h"

namespace aerolith {

/// Splits the key spans of a scan into about `parts` spans of roughly equal size in bytes, in scan order.
Result<std::vector<KeySpan>> divide_scan(const PhysicalScan& scan, std::size_t parts,
                                         ExecContext& context);

/// Like divide_scan() for the source of a pipeline with colocated joins. The spans end between hash slots, and divide
/// the largest of the joined tables evenly.
Result<std::vector<KeySpan>> divide_by_slots(const ParallelScope& scope, std::size_t parts,
                                             ExecContext& context);

/// Returns the keys of `table` in the hash slots of `span`, a result of divide_by_slots() for another table.
KeySpan same_slots(const KeySpan& span, const RelationDescriptor& table);

/// Returns the hash joins of `pipeline` whose tables are built once for all work units, in pre-order, and adds the
/// scans of its colocated joins to `scope`. REQUIRES: `scope.source` is set.
std::vector<const PhysicalHashJoin*> find_broadcast_joins(const PhysicalNode& pipeline,
                                                          ParallelScope& scope);

}  // namespace aerolith

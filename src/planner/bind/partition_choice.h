#pragma once

#include <map>
#include <set>
#include <vector>

#include "planner/logical/expr.h"

namespace aerolith {

/// Limits the partitions to which the binder expands a table. A statement on a table with many partitions is bound
/// twice. The first pass ignores the partitions and exposes the conditions on the partition key; the second uses only
/// the partitions that choose_partitions() selected. See docs/guides/partitions.md.
struct PartitionChoice {
    /// Maps a table to the OIDs of its remaining partitions at all levels. A table that is not in the map keeps all its
    /// partitions.
    using Partitions = std::map<Oid, std::set<Oid>>;

    /// Identifies a scan or an INSERT by its first column id and the OID of its table.
    using Use = std::pair<ColumnId, Oid>;

    bool is_first_pass = true;
    /// Output of the first pass: the scans and INSERTs whose partitions were left out.
    std::set<Use> deferred_scans, deferred_routes;
    /// Input of the second pass: the partitions to scan and to route rows to.
    Partitions scanned, routed;

    bool has_deferred() const { return !deferred_scans.empty() || !deferred_routes.empty(); }
};

}  // namespace aerolith

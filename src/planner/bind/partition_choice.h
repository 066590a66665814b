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
    /// Maps a table to the OIDs of its partitions, at all levels, that remain after pruning. A table that is not in the
    /// map keeps all its partitions.
    using Partitions = std::map<Oid, std::set<Oid>>;

    /// Identifies a scan or an INSERT by its first column id and the OID of its table.
    using Use = std::pair<ColumnId, Oid>;

    bool is_first_pass = true;
    /// The scans and INSERTs of partitioned tables that the first binding pass did not expand to partitions.
    std::set<Use> deferred_scans, deferred_routes;
    /// The partitions that the second binding pass scans, and those to which it routes inserted rows.
    Partitions scanned, routed;
    /// The partitions at which rows have arrived while the statement ran. Where a table has a partition interval, rows are
    /// routed only to these and to those in `routed`; see LateRoutes.
    std::set<Oid> arrivals;

    bool has_deferred() const { return !deferred_scans.empty() || !deferred_routes.empty(); }
};

}  // namespace aerolith

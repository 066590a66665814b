#pragma once

#include <map>
#include <set>
#include <vector>

#include "planner/logical/expr.h"

namespace aerolith {

/// Limits the partitions that the binder expands a table to. A statement on a table with many
/// partitions is bound twice: first as if the table had none, which shows the conditions on its
/// key, and then with the partitions that choose_partitions() has found. See docs/guides/partitions.md.
struct PartitionChoice {
    /// The OIDs of the partitions that remain, at all levels, by table. Missing tables keep all.
    using Partitions = std::map<Oid, std::set<Oid>>;

    /// The first column of a scan or of an inserted row, and the OID of its table.
    using Use = std::pair<ColumnId, Oid>;

    bool is_first_pass = true;
    /// From the first pass: the scans and the INSERTs whose partitions were left out.
    std::set<Use> deferred_scans, deferred_routes;
    /// For the second pass.
    Partitions scanned, routed;

    bool has_deferred() const { return !deferred_scans.empty() || !deferred_routes.empty(); }
};

}  // namespace aerolith

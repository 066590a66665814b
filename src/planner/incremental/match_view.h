#pragma once

#include "planner/bind/bound_statement.h"

namespace aerolith {

struct ViewMatch {
    bool is_exact = true;  ///< false if an aggregate can be rounded differently than in the query
    bool is_filtered = false;  ///< the query has conditions that the view lacks
};

/// Replaces a part of `query.plan` by a scan of a materialized view, if the view's rows determine the result of that part
/// (Goldstein and Larson, "Optimizing Queries Using Materialized Views", 2001). Returns nullopt, and leaves the plan unchanged,
/// if there is no such part. `definition` is the view's query, and `scan` has the view without columns.
///
/// Both may have inner joins, filters and one aggregation. Their partitioned tables must not be expanded to several partitions.
std::optional<ViewMatch> read_from_view(BoundStatement& query, const BoundStatement& definition,
                                        const LogicalScan& scan);

}  // namespace aerolith

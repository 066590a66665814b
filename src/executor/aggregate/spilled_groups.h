#pragma once

#include "executor/aggregate/aggregate_input.h"

namespace aerolith {

/// Resource usage of a hash aggregation, for EXPLAIN ANALYZE.
struct AggregateUsage {
    std::size_t batches = 0, kilobytes = 0;
    std::uint64_t disk_bytes = 0;
};

/// Pushes the groups of `table`, then aggregates and pushes the rows that it spilled. Returns false if `target` needs
/// no more rows.
Result<bool> push_all_groups(const AggregateInput& input, std::unique_ptr<GroupTable> table,
                             PushTarget& target, EvalContext& eval, AggregateUsage& usage);

}  // namespace aerolith

#pragma once

#include "executor/aggregate/aggregate_input.h"

namespace aerolith {

/// What EXPLAIN ANALYZE shows of a hash aggregation.
struct AggregateUsage {
    std::size_t batches = 0, kilobytes = 0;
    std::uint64_t disk_bytes = 0;
};

/// Pushes the groups of the table, and then those of the rows that it spilled. Returns false if the
/// target wants no more.
Result<bool> push_all_groups(const AggregateInput& input, std::unique_ptr<GroupTable> table,
                             PushTarget& target, EvalContext& eval, AggregateUsage& usage);

}  // namespace aerolith

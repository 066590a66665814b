#pragma once

#include <optional>

#include "planner/physical/path.h"

namespace aerolith {

class EvalContext;

/// Returns the positions of the inputs of a UNION ALL in the order of `key`, if they are range
/// partitions and `key` is their partition key. All rows of one then sort before those of the next.
std::optional<std::vector<std::size_t>> partition_order(const LogicalSetOperation& append,
                                                        const OrderKey& key, EvalContext& eval);

}  // namespace aerolith

#pragma once

#include <optional>

#include "planner/physical/path.h"

namespace aerolith {

class EvalContext;

/// If the inputs of a UNION ALL are range partitions and `key` is their partition key, returns their positions in the
/// order of `key`: all rows of one input then sort before those of the next. Returns nullopt otherwise.
std::optional<std::vector<std::size_t>> partition_order(const LogicalSetOperation& append,
                                                        const OrderKey& key, EvalContext& eval);

}  // namespace aerolith

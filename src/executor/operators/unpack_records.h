#pragma once

#include "executor/operator.h"
#include "planner/logical/operators.h"

namespace aerolith {

/// Converts the first `count` of `records` to rows with the given columns. A NULL record becomes a row of NULLs. Fails
/// with 42804 if a record has other fields.
Result<Chunk> unpack_records(const Vector& records, std::size_t count,
                             const std::vector<OutputColumn>& columns);

}  // namespace aerolith

#pragma once

#include "common/result.h"
#include "types/value.h"

namespace aerolith {

/// Returns the result of PostgreSQL's extended hash function of `type` for a non-NULL value. Fails with 42883 if there
/// is none.
Result<std::uint64_t> extended_hash_of(Oid type, Datum value, std::uint64_t seed);

}  // namespace aerolith

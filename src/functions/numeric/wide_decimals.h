#pragma once

#include <span>

#include "types/vector.h"

namespace aerolith {

// Vectorized numeric arithmetic on scaled integers of up to 127 bits (Vector::make_wide_decimals()). As in decimals.h,
// a function returns false if the rows must be computed one by one instead.

/// Adds two numeric vectors if `sign` is 1, and subtracts the second from the first if it is -1. Returns false if the
/// rows must be computed one by one instead.
bool add_wide_decimals(std::span<const Vector> operands, int sign, std::size_t count, Vector& out);
bool multiply_wide_decimals(std::span<const Vector> operands, std::size_t count, Vector& out);

}  // namespace aerolith

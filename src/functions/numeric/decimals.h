#pragma once

#include <span>

#include "types/vector.h"

namespace aerolith {

// Vectorized numeric arithmetic. Numerics that share a scale are computed as vectors of 64-bit or, if necessary,
// 128-bit integers (Vector::make_decimals()). The bit widths of the operands prove in advance that nothing overflows.
// Each function takes two numeric vectors and the result vector, whose NULLs must already be set. It returns false and
// leaves `out` unchanged if the rows must be computed one by one instead.

bool add_decimals(std::span<const Vector> operands, std::size_t count, Vector& out);
bool subtract_decimals(std::span<const Vector> operands, std::size_t count, Vector& out);
bool multiply_decimals(std::span<const Vector> operands, std::size_t count, Vector& out);

/// Casts a vector of integers to numeric, stored as scaled integers (Vector::make_decimals()). Returns false if the
/// rows must be cast one by one instead.
bool widen_to_decimals(const Vector& integers, std::size_t count, Vector& out);

}  // namespace aerolith

#pragma once

#include <span>

#include "types/vector.h"

namespace aerolith {

// Numerics of one scale are computed as vectors of integers (Vector::make_decimals()), wide ones if need be. That nothing
// overflows is known beforehand, from the bits that the operands take.
//
// Each of these gets two numerics and their results' vector, whose NULLs are set. false: they have to
// be computed row by row, and nothing is changed.

bool add_decimals(std::span<const Vector> operands, std::size_t count, Vector& out);
bool subtract_decimals(std::span<const Vector> operands, std::size_t count, Vector& out);
bool multiply_decimals(std::span<const Vector> operands, std::size_t count, Vector& out);

/// Of integers, in the same way.
bool widen_to_decimals(const Vector& integers, std::size_t count, Vector& out);

}  // namespace aerolith

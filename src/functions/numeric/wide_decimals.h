#pragma once

#include <span>

#include "types/vector.h"

namespace aerolith {

// Like the functions of decimals.h, for values of up to 127 bits (Vector::make_wide_decimals()).

/// Adds the operands if `sign` is 1, and subtracts the second from the first if it is -1.
bool add_wide_decimals(std::span<const Vector> operands, int sign, std::size_t count, Vector& out);
bool multiply_wide_decimals(std::span<const Vector> operands, std::size_t count, Vector& out);

}  // namespace aerolith

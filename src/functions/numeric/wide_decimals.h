#pragma once

#include <span>

#include "types/vector.h"

namespace aerolith {

// As decimals.h, for what takes up to 127 bits (Vector::make_wide_decimals()).

/// `sign`: of the second, 1 or -1.
bool add_wide_decimals(std::span<const Vector> operands, int sign, std::size_t count, Vector& out);
bool multiply_wide_decimals(std::span<const Vector> operands, std::size_t count, Vector& out);

}  // namespace aerolith

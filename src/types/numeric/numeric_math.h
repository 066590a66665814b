#pragma once

#include "types/numeric/numeric.h"

namespace aerolith {

// Numeric arithmetic that follows PostgreSQL's rules for result scales, NaN and infinities.
Result<Numeric> add_numerics(const Numeric& left, const Numeric& right);
Result<Numeric> subtract_numerics(const Numeric& left, const Numeric& right);
Result<Numeric> multiply_numerics(const Numeric& left, const Numeric& right);
Result<Numeric> divide_numerics(const Numeric& left, const Numeric& right);
/// Returns the quotient truncated toward zero to an integer. Fails with 22012 on division by zero.
Result<Numeric> divide_integral(const Numeric& left, const Numeric& right);
Result<Numeric> modulo_numerics(const Numeric& left, const Numeric& right);
/// Returns the quotient rounded to `scale` fractional digits. REQUIRES: both operands are finite and `right` is not
/// zero.
Numeric divide_to_scale(const Numeric& left, const Numeric& right, int scale);

Numeric negate_numeric(Numeric value);
Numeric ceil_numeric(const Numeric& value);
Numeric floor_numeric(const Numeric& value);

Result<Numeric> sqrt_numeric(const Numeric& value);
/// Returns the square root with `scale` fractional digits. REQUIRES: `value` is finite and not negative.
Numeric sqrt_to_scale(const Numeric& value, int scale);
Result<Numeric> exp_numeric(const Numeric& value);
Result<Numeric> ln_numeric(const Numeric& value);
Result<Numeric> log_numeric(const Numeric& base, const Numeric& value);
Result<Numeric> power_numeric(const Numeric& base, const Numeric& exponent);

}  // namespace aerolith

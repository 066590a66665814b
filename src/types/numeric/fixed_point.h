#pragma once

#include "types/numeric/numeric.h"

namespace aerolith {

/// A fixed-point number equal to `value` / 10^digits. The caller chooses `digits` to include guard digits.
struct Fixed {
    BigInteger value;
    int digits;
};

Fixed to_fixed(const Numeric& number, int digits);
Numeric from_fixed(const Fixed& fixed, int scale);

/// Returns e^x with more fractional digits than `x` has.
Fixed exp_fixed(const Fixed& x);
/// Returns the natural logarithm of `value`, accurate to `digits` fractional digits. REQUIRES: value > 0.
Fixed ln_with_digits(const Numeric& value, int digits);

}  // namespace aerolith

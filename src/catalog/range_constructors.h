#pragma once

#include "catalog/native_code.h"

namespace aerolith {

/// The native functions that construct values of any user-defined range or multirange type.
struct RangeConstructors {
    NativeFunction of_bounds, of_bounds_and_flags, of_no_range, of_one_range, of_ranges;
};

/// Returns the constructors. Thread-safe.
const RangeConstructors& range_constructors();

}  // namespace aerolith

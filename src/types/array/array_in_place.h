#pragma once

#include <cstdint>

#include "types/value.h"

namespace aerolith {

/// Performs array_assign() in place and in constant time. This requires a one-dimensional array and a non-NULL `value`
/// that is either appended directly after the last element or replaces a fixed-width element. Otherwise returns false
/// and leaves `array` unchanged.
bool array_assign_in_place(Value& array, std::int32_t subscript, const Value& value);

/// Like array_element() with a single subscript, but avoids allocating temporary vectors.
Value array_element_1d(std::string_view array, std::int32_t subscript);

}  // namespace aerolith

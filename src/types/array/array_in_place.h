#pragma once

#include <cstdint>

#include "types/value.h"

namespace aerolith {

/// Does what array_assign() does, to `array` itself and in constant time. Returns false and changes
/// nothing unless the array has one dimension, and the value is not NULL and follows the last
/// element or replaces one of a fixed size.
bool array_assign_in_place(Value& array, std::int32_t subscript, const Value& value);

/// Does what array_element() does for one subscript, without allocating.
Value array_element_of_list(std::string_view array, std::int32_t subscript);

}  // namespace aerolith

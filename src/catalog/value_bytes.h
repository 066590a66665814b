#pragma once

#include <string>
#include <string_view>

#include "types/value.h"

/// Values in descriptors. Unlike a value's text, these bytes do not depend on settings or on the
/// labels of an enum. They are the bytes that a row stores for the value.
namespace aerolith {

/// REQUIRES: `value` is not NULL.
std::string value_bytes(const Value& value);

/// The inverse of value_bytes(). Asserts that the length fits the type.
Value value_from_bytes(Type type, std::string_view bytes);

}  // namespace aerolith

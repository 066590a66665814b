#pragma once

#include <string>
#include <string_view>

#include "types/value.h"

// The encoding of values inside descriptors, which is the same as in a stored row. Unlike a value's text form, it does
// not depend on settings or on the labels of an enum.
namespace aerolith {

/// Returns `value` in the binary encoding of stored rows, for use in descriptors. REQUIRES: `value` is not NULL.
std::string value_bytes(const Value& value);

/// Decodes the output of value_bytes(). Asserts that the length of `bytes` is valid for `type`.
Value value_from_bytes(Type type, std::string_view bytes);

}  // namespace aerolith

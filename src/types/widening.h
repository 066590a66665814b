#pragma once

#include "types/type.h"

namespace aerolith {

/// Returns true if every value of type `from` is also a valid value of type `to` with the same row and key encoding, so
/// that a column's type can be changed without a table rewrite.
bool is_widening(Type from, Type to);

}  // namespace aerolith

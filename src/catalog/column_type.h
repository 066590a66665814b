#pragma once

#include "common/result.h"
#include "types/type.h"

namespace aerolith {

/// Fails with 42P16 for a pseudo-type, such as `record` or `anyarray`. Its values have no fixed
/// representation, so no column, index key or attribute can hold them.
Status check_column_type(std::string_view column, Type type);

}  // namespace aerolith

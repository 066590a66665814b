#pragma once

#include "types/vector.h"

namespace aerolith {

/// Like copy_rows(), but numerics stay scaled integers for as long as all appended rows have the same scale.
/// REQUIRES: this function has written the first `at` rows of `target`, and no others have been written.
void append_rows(const Vector& source, std::size_t from, std::size_t count, Vector& target,
                 std::size_t at);

}  // namespace aerolith

#pragma once

#include <optional>
#include "common/error.h"

namespace aerolith {

/// Returns whether the error has a cause outside the data, such as a cancel, a conflict or a lack of memory.
bool is_operational_failure(const Error& failure);

/// Returns the parts of `failure` that cannot quote a stored value: its SQLSTATE, its message and the names of its
/// objects. Returns nullopt if the message itself can quote one.
std::optional<Error> without_values(const Error& failure);

}  // namespace aerolith

#pragma once

#include <chrono>

#include "common/result.h"

namespace aerolith {

/// Of WITH (retention = ...): an interval, a month being 30 days; empty: zero. 22023: it is none, or out
/// of range.
Result<std::chrono::milliseconds> parse_retention(std::string_view text);

}  // namespace aerolith

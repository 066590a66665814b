#pragma once

#include <chrono>

#include "common/result.h"

namespace aerolith {

/// Parses the value of the table option `retention`, an interval in which a month counts as 30 days. Returns zero for
/// an empty string. Fails with 22023 unless the value is a positive interval of at most 3,660 days.
Result<std::chrono::milliseconds> parse_retention(std::string_view text);

}  // namespace aerolith

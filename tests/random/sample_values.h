#pragma once

#include <map>
#include <string>
#include <vector>

namespace aerolith::testing {

/// Returns sample literals, without their quotes, by the type name that format_type() returns. The first
/// literal of a type is the simplest; the others are ordinary, empty or extreme.
const std::map<std::string, std::vector<std::string>>& sample_values();

}  // namespace aerolith::testing

#pragma once

#include <map>
#include <string>
#include <vector>

namespace aerolith::testing {

/// By the name that format_type() gives a type: texts of its values, as they stand between quotes.
/// The first is the simplest; the others are ordinary, empty or extreme.
const std::map<std::string, std::vector<std::string>>& sample_values();

}  // namespace aerolith::testing

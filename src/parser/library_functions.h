#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace aerolith {

/// Returns the strings after AS, which name the file and perhaps the symbol, for each statement of `script` that defines a
/// routine in the language C. The script need not be valid, and the strings keep any escapes.
std::vector<std::vector<std::string>> find_library_functions(std::string_view script);

}  // namespace aerolith

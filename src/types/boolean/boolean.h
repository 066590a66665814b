#pragma once

#include <optional>
#include <string_view>

namespace aerolith {

/// Parses true, yes, on, 1, false, no, off, 0 or an unambiguous prefix of one of them, ignoring case and surrounding
/// whitespace. Returns nullopt for any other input.
std::optional<bool> parse_boolean_word(std::string_view text);

}  // namespace aerolith

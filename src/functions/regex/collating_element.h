#pragma once

#include <optional>
#include <string_view>

namespace aerolith {

/// Returns the character that [.name.] denotes. `name` is a single character or the POSIX name of an ASCII character.
/// Returns `nullopt` for an unknown name.
std::optional<char32_t> collating_element(std::u32string_view name);

}  // namespace aerolith

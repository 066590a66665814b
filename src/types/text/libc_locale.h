#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace aerolith {

/// Returns the canonical name of a C library locale: "C", "C.utf8", or a language and a country such as "de_AT". Accepts
/// the spellings of Linux ("de_AT.UTF-8@euro"), macOS ("UTF-8") and Windows ("German_Austria.1252", "de-AT"), whether or
/// not the locale is installed. Returns nullopt for an unknown name, and for an encoding other than UTF-8.
std::optional<std::string> canonical_libc_locale(std::string_view name);

}  // namespace aerolith

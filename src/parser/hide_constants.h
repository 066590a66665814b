#pragma once

#include <string>
#include <string_view>

namespace aerolith {

/// Returns at most about 4 kB of SQL text, without comments and with "?" in place of every constant, routine body, and
/// unquoted value of a custom setting or credential option. `text` need not be valid SQL, but must not begin inside a
/// token. If the text `may_escape`, because standard_conforming_strings can have been off, the result ends at the first
/// string whose end depends on that setting.
std::string hide_constants(std::string_view text, bool may_escape = true);

}  // namespace aerolith

#pragma once

#include <string>
#include <string_view>

namespace aerolith {

/// hide_constants() ignores the text after this many bytes.
inline constexpr std::size_t kMaxScannedStatementBytes = 64u << 10;

/// Returns at most about 4 kB of SQL text, without comments and with "?" in place of every constant, routine body, and
/// unquoted value of a custom setting or credential option. `text` need not be valid SQL, but must not begin inside a
/// token.
std::string hide_constants(std::string_view text);

}  // namespace aerolith

#pragma once

#include <string>
#include <string_view>

namespace aerolith {

/// Appends the key of a finite numeric, given as decimal digits with an optional "-" and point, but without an exponent.
/// For the format, see storage/encoding/key_codec.h.
void append_decimal_key(std::string_view text, std::string& out);

}  // namespace aerolith

#pragma once

#include <string_view>

namespace aerolith {

/// Returns the byte offset at which check_json() rejects `text`: the last byte of the offending token. Returns -1 if
/// the syntax is valid.
int json_error_offset(std::string_view text);

}  // namespace aerolith

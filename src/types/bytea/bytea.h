#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "types/format_settings.h"

namespace aerolith {

void append_hex(std::string_view bytes, std::string& out);
/// Decodes hexadecimal digits and appends the result to `bytes`. Like PostgreSQL, skips whitespace between digit pairs.
/// Fails with 22023 on invalid input.
Status parse_hex(std::string_view text, std::string& bytes);
/// Decodes the escape format of bytea and appends the result to `out`. Fails with 22P02 on an invalid escape.
Status parse_bytea_escapes(std::string_view text, std::string& out);
void print_bytea(std::string_view bytes, ByteaOutput form, std::string& out);
/// Parses bytea input in hex format (starting with \x) or escape format, and appends the result to `bytes`.
Status parse_bytea(std::string_view text, std::string& bytes);

}  // namespace aerolith

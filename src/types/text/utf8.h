#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// Fails with 22021, listing the offending bytes, if `text` is not valid UTF-8 or contains a zero byte.
Status check_utf8(std::string_view text);

// The functions below require valid UTF-8.
inline bool is_continuation(char c) {
    return (c & 0xC0) == 0x80;
}
inline std::size_t utf8_length(char first) {
    unsigned char c = static_cast<unsigned char>(first);
    return c < 0x80 ? 1 : c < 0xE0 ? 2 : c < 0xF0 ? 3 : 4;
}
std::size_t count_characters(std::string_view text);
/// Returns the byte offset of the character with zero-based index `characters`, or text.size() if the text is shorter.
std::size_t character_offset(std::string_view text, std::size_t characters);
/// Returns the characters at the 1-based positions [start, end). As in SQL's substring, positions before the first
/// character count but yield nothing.
std::string_view characters_between(std::string_view text, std::int64_t start, std::int64_t end);
bool is_ascii(std::string_view text);
/// Decodes the character at byte offset `at` and advances `at` past it.
char32_t next_character(std::string_view text, std::size_t& at);
void append_character(char32_t code, std::string& out);

}  // namespace aerolith

#pragma once

#include <string_view>

namespace aerolith {

/// Returns the longest prefix of the UTF-8 string `text` that fits in `bytes` bytes without splitting a character.
inline std::string_view clip_text(std::string_view text, std::size_t bytes) {
    if (text.size() <= bytes) return text;
    while (bytes > 0 && (static_cast<unsigned char>(text[bytes]) & 0xC0) == 0x80) --bytes;
    return text.substr(0, bytes);
}

}  // namespace aerolith

#pragma once

#include <algorithm>
#include <cstring>
#include <string_view>

namespace aerolith {

/// Compares two strings bytewise, as the C collation does, and returns -1, 0 or 1. For UTF-8 this is code point order.
inline int compare_bytes(std::string_view left, std::string_view right) {
    std::size_t common = std::min(left.size(), right.size());
    int order = common == 0 ? 0
                            : std::memcmp(left.data(), right.data(),
                                          common);  // an empty view may have a null pointer
    if (order != 0) return order < 0 ? -1 : 1;
    return left.size() < right.size() ? -1 : left.size() > right.size();
}

/// Removes trailing spaces, which are not significant when comparing bpchar values.
inline std::string_view trim_padding(std::string_view text) {
    while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
    return text;
}

/// Truncates `name` to 63 bytes (PostgreSQL's NAMEDATALEN - 1) without splitting a character.
std::string_view truncate_name(std::string_view name);

}  // namespace aerolith

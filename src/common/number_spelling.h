#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace aerolith {

/// Returns the value of a hexadecimal digit in either case, or -1 for any other character.
constexpr int hex_digit_value(char c) {
    if (c >= '0' && c <= '9') return c - '0';
    const int lower = c | 0x20;
    return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : -1;
}

/// Rewrites a number that has underscores between its digits, or the prefix 0x, 0o or 0b, in plain decimal notation. A
/// sign is kept. Returns nullopt if the text uses neither feature, misplaces an underscore, or has invalid digits or
/// more than 4,096 characters after a prefix. The caller must still validate the result as a decimal number.
std::optional<std::string> plain_decimal(std::string_view text);

}  // namespace aerolith

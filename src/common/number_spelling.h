#pragma once

#include <charconv>
#include <cstdint>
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

/// Returns the number that is all of `text`, as std::from_chars() reads it, or nullopt if there is none of type T.
template <class T = std::int64_t>
std::optional<T> exact_number(std::string_view text) {
    T value{};
    const auto [end, failure] = std::from_chars(text.begin(), text.end(), value);
    return failure == std::errc() && end == text.end() ? std::optional(value) : std::nullopt;
}

/// Returns the number that `text` begins with, or 0 if there is none of type T.
template <class T>
T number_or_zero(std::string_view text) {
    T value{};
    std::from_chars(text.begin(), text.end(), value);
    return value;
}

/// Rewrites a number that has underscores between its digits, or the prefix 0x, 0o or 0b, in plain decimal notation. A
/// sign is kept. Returns nullopt if the text uses neither feature, misplaces an underscore, or has invalid digits or
/// more than 4,096 characters after a prefix. The caller must still validate the result as a decimal number.
std::optional<std::string> plain_decimal(std::string_view text);

}  // namespace aerolith

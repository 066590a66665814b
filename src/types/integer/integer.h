#pragma once

#include <charconv>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

#include "common/result.h"
#include "types/type_parts.h"

namespace aerolith {

template <class T>
constexpr std::string_view integer_type_name() {
    if constexpr (sizeof(T) == 2)
        return "smallint";
    else if constexpr (sizeof(T) == 4)
        return "integer";
    else
        return "bigint";
}

/// Returns error 22003 for input that does not fit the integer type T.
template <class T>
Error integer_text_out_of_range(std::string_view text) {
    return error(SqlState::kNumericValueOutOfRange, "value \"{}\" is out of range for type {}",
                 text, integer_type_name<T>());
}

/// Parses a decimal integer with an optional sign and surrounding whitespace, like PostgreSQL's int2in(), int4in() and
/// int8in(). Fails with 22P02 on invalid syntax and with 22003 on overflow.
template <class T>
Result<T> parse_integer(std::string_view text) {
    std::string_view digits = trim_spaces(text);
    if (!digits.empty() && digits[0] == '+') {
        digits.remove_prefix(1);
        if (!digits.empty() && digits[0] == '-') return invalid_text(integer_type_name<T>(), text);
    }
    T value = 0;
    auto [end, failure] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (failure == std::errc::invalid_argument || end != digits.data() + digits.size())
        return invalid_text(integer_type_name<T>(), text);
    if (failure != std::errc()) return integer_text_out_of_range<T>(text);
    return value;
}

template <class T>
void print_integer(T value, std::string& out) {
    char digits[24];
    out.append(digits, std::to_chars(digits, digits + sizeof digits, value).ptr);
}

/// Returns error 22003, such as "integer out of range", for the integer type T.
template <class T>
Error integer_out_of_range() {
    return error(SqlState::kNumericValueOutOfRange, "{} out of range", integer_type_name<T>());
}

}  // namespace aerolith

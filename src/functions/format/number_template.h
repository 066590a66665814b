#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace aerolith {

enum class NumberMark : std::uint8_t {
    kCharacter,
    kDigit,
    kZeroDigit,
    kComma,
    kPoint,
    kMinus,
    kPlus,
    kPlusMinus,
    kCurrency,
    kOrdinalUpper,
    kOrdinalLower,
    kRomanUpper,
    kRomanLower,
};

struct NumberPart {
    NumberMark mark = NumberMark::kCharacter;
    std::string text;
};

/// A parsed and validated number template for to_char and to_number.
struct NumberTemplate {
    std::vector<NumberPart> parts;
    int before = 0, after = 0;  // digits before and after the point
    int multiplier = 0;  // number of digits after V; the value is multiplied by 10^multiplier
    int zero_start = 0, zero_end = 0;  // 1-based digit positions of the first and last `0` pattern
    bool has_zero = false, has_point = false, fill = false, brackets = false, roman = false,
         exponent = false, blank = false;
    bool sign = false, plus = false, minus = false, scaled = false;
    // Number of digits before the sign pattern S; -1 if S follows the decimal point.
    int before_sign = -1;
};

/// Parses a number template. Fails with 42601 if its patterns conflict.
Result<NumberTemplate> parse_number_template(std::string_view text);

/// Returns the upper-case Roman numeral of a number from 1 to 3999, and 15 number signs for any other number.
std::string roman_numeral(std::int64_t value);

}  // namespace aerolith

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
    int multiplier = 0;  // digits after V: a power of ten
    int zero_start = 0, zero_end = 0;  // 1-based positions of the first and last 0
    bool has_zero = false, has_point = false, fill = false, brackets = false, roman = false,
         exponent = false, blank = false;
    bool sign = false, plus = false, minus = false, scaled = false;
    int before_sign = -1;  // digits before S; -1 if S follows the point
};

/// Parses a number template. Fails with 42601 if its patterns conflict.
Result<NumberTemplate> parse_number_template(std::string_view text);

}  // namespace aerolith

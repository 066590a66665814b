#include "common/number_spelling.h"

#include <algorithm>

namespace aerolith {
namespace {

std::optional<std::string> decimal_from_base(std::string_view digits, int base) {
    constexpr std::size_t kMaxDigits = 4096;  // the conversion takes quadratic time
    if (digits.size() > kMaxDigits || digits.ends_with('_') || digits.find("__") != digits.npos)
        return std::nullopt;
    std::string decimal = "0";  // least significant digit first
    for (const char c : digits) {
        if (c == '_') continue;
        int carry = hex_digit_value(c);
        if (carry < 0 || carry >= base) return std::nullopt;
        for (char& digit : decimal) {
            carry += (digit - '0') * base;
            digit = static_cast<char>('0' + carry % 10);
            carry /= 10;
        }
        for (; carry > 0; carry /= 10) decimal += static_cast<char>('0' + carry % 10);
    }
    std::ranges::reverse(decimal);
    return decimal;
}

}  // namespace

std::optional<std::string> plain_decimal(std::string_view text) {
    const std::size_t sign = text.starts_with('-') || text.starts_with('+') ? 1 : 0;
    const int prefix = text.size() > sign + 2 && text[sign] == '0' ? text[sign + 1] | 0x20 : 0;
    if (prefix == 'x' || prefix == 'o' || prefix == 'b') {
        const auto digits = decimal_from_base(text.substr(sign + 2), prefix == 'x'   ? 16
                                                                     : prefix == 'o' ? 8
                                                                                     : 2);
        if (!digits) return std::nullopt;
        return std::string(text.substr(0, sign)).append(*digits);
    }
    std::size_t at = text.find('_');
    if (at == text.npos) return std::nullopt;
    const auto is_digit = [&](std::size_t i) { return text[i] >= '0' && text[i] <= '9'; };
    for (; at != text.npos; at = text.find('_', at + 1))
        if (at == 0 || at + 1 == text.size() || !is_digit(at - 1) || !is_digit(at + 1))
            return std::nullopt;
    std::string plain(text);
    std::erase(plain, '_');
    return plain;
}

}  // namespace aerolith

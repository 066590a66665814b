#include "functions/regex/escape.h"

#include "functions/regex/byte_codes.h"
#include "functions/regex/parser.h"

namespace aerolith {
namespace {

constexpr std::size_t kAnyLength = 255;
constexpr char32_t kLargestCode = 0x7FFFFFFE;

Error bad_escape() {
    return invalid_regex("invalid escape \\ sequence");
}

RegexEscape character(char32_t c) {
    return {RegexEscape::Kind::kCharacter, c, {}};
}

Result<RegexEscape> by_number(std::optional<std::uint32_t> code) {
    if (!code || *code > kLargestCode) return bad_escape();
    return character(character_of_code(*code));
}

/// Reads up to three octal digits, as long as the value fits in a byte.
Result<RegexEscape> octal(PatternReader& reader) {
    std::size_t before = reader.left();
    auto code = reader.digits(8, 1, 3);
    if (code && *code > 0xFF) {
        reader.give_back(before - reader.left());
        code = reader.digits(8, 1, 2);
    }
    return by_number(code);
}

Result<RegexEscape> reference_or_octal(PatternReader& reader, int groups) {
    std::size_t before = reader.left();
    std::uint32_t number = *reader.digits(10, 1, kAnyLength);
    std::size_t digits = before - reader.left();
    if (digits == 1 || (number > 0 && number <= static_cast<std::uint32_t>(groups)))
        return RegexEscape{RegexEscape::Kind::kReference, number, {}};
    reader.give_back(digits);
    return octal(reader);
}

Result<RegexEscape> class_of(std::string_view name, bool complement) {
    const CharacterSet& named = *character_class(name);
    return RegexEscape{RegexEscape::Kind::kClass, 0, complement ? named.complement() : named};
}

}  // namespace

Result<RegexEscape> read_escape(PatternReader& reader, int groups) {
    if (reader.done()) return bad_escape();
    char32_t c = reader.take();
    if (c >= '1' && c <= '9') {
        reader.give_back(1);
        return reference_or_octal(reader, groups);
    }
    if (!is_ascii_letter(c) && c != '0') return character(c);
    constexpr std::u32string_view kLetters = U"abBefnrtv", kMeanings = U"\a\b\\\x1B\f\n\r\t\v";
    if (const std::size_t at = kLetters.find(c); at != kLetters.npos)
        return character(kMeanings[at]);
    switch (c) {
        case '0':
            reader.give_back(1);
            return octal(reader);
        case 'c':
            if (reader.done()) return bad_escape();
            return character(reader.take() & 0x1F);
        case 'u':
            return by_number(reader.digits(16, 4, 4));
        case 'U':
            return by_number(reader.digits(16, 8, 8));
        case 'x':
            return by_number(reader.digits(16, 1, kAnyLength));
        case 'd':
        case 'D':
            return class_of("digit", c == 'D');
        case 's':
        case 'S':
            return class_of("space", c == 'S');
        case 'w':
        case 'W':
            return class_of("word", c == 'W');
        case 'A':
        case 'Z':
        case 'm':
        case 'M':
        case 'y':
        case 'Y':
            return RegexEscape{RegexEscape::Kind::kEdge, c, {}};
        default:
            return bad_escape();
    }
}

}  // namespace aerolith

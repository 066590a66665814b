#include "functions/families.h"
#include "functions/format/number_template.h"
#include "functions/format/template_cache.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/numeric/numeric_math.h"
#include "types/text/utf8.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

/// Parses a number for to_number. Each template part consumes one input character, whatever it is. Signs and spaces may
/// appear next to digits, and separator and currency patterns never consume a digit.
class NumberReader {
  public:
    NumberReader(const NumberTemplate& format, std::string_view text)
        : format_(format), rest_(text) {}

    /// Returns a sign or a space, followed by the digits and an optional decimal point.
    std::string read() {
        for (const NumberPart& part : format_.parts) {
            if (rest_.empty()) break;
            read(part.mark);
        }
        if (digits_.ends_with('.')) digits_.pop_back();
        return sign_ + digits_;
    }
    int digits_behind() const { return behind_; }

  private:
    using enum NumberMark;

    void read(NumberMark mark) {
        switch (mark) {
            case kDigit:
            case kZeroDigit:
            case kPoint:
                read_place(mark);
                return skip();
            case kComma:
                if (!format_.fill) take(",");
                return;
            case kMinus:
            case kPlus:
            case kPlusMinus:
                if (!take_sign(mark == kMinus ? "-" : mark == kPlus ? "+" : "+-")) skip_other();
                return;
            case kCurrency:
                return skip_other();
            case kOrdinalUpper:
            case kOrdinalLower:
                for (int i = 0; i < 2 && !format_.has_point; ++i) skip_other();
                return;
            default:
                return skip();
        }
    }

    /// Reads one digit position, leaving the input at the last character that belongs to it.
    void read_place(NumberMark mark) {
        take(" ");
        if (sign_ == ' ' && mark != kPoint && count_ == 0 && !take_sign("+-") && format_.brackets &&
            take("<"))
            sign_ = '-';
        if (rest_.empty()) return;
        const bool is_digit = std::isdigit(static_cast<unsigned char>(rest_[0]));
        if (is_digit && has_point_ && behind_ == format_.after) return;
        const bool is_point = rest_[0] == '.' && format_.has_point && !has_point_;
        if (is_digit || is_point) digits_ += rest_[0];
        count_ += is_digit;
        behind_ += is_digit && has_point_;
        has_point_ |= is_point;
        if (sign_ != ' ' || count_ == 0) return;
        const bool is_read = is_digit || is_point;
        const bool may_follow = is_read ? format_.sign : format_.plus || format_.minus;
        if (!may_follow || rest_.size() <= is_read) return;
        if (rest_[is_read] != '+' && rest_[is_read] != '-') return;
        rest_.remove_prefix(is_read);
        sign_ = rest_[0];
    }

    bool take(std::string_view any_of) {
        if (rest_.empty() || any_of.find(rest_[0]) == any_of.npos) return false;
        rest_.remove_prefix(1);
        return true;
    }
    bool take_sign(std::string_view any_of) {
        const std::string_view before = rest_;
        if (!take(any_of)) return false;
        sign_ = before[0];
        return true;
    }
    void skip() {
        if (!rest_.empty())
            rest_.remove_prefix(std::clamp<std::size_t>(utf8_length(rest_[0]), 1, rest_.size()));
    }
    void skip_other() {
        if (rest_.substr(0, 1).find_first_of("0123456789.,+-") != 0) skip();
    }

    const NumberTemplate& format_;
    std::string_view rest_;
    char sign_ = ' ';
    std::string digits_;
    int count_ = 0, behind_ = 0;
    bool has_point_ = false;
};

/// Reads the Roman numeral at the start of `text`, which must have the standard form.
Result<std::int64_t> read_roman_numeral(std::string_view text) {
    constexpr std::string_view kLetters = "IVXLCDM";
    constexpr std::int64_t kValues[] = {1, 5, 10, 50, 100, 500, 1000};
    constexpr std::size_t kMaxLetters = 15;
    std::string numeral;
    std::int64_t sum = 0, previous = 0;
    for (const char letter : trim_spaces(text).substr(0, kMaxLetters)) {
        const std::size_t at = kLetters.find(static_cast<char>(letter & ~0x20));
        if (at == kLetters.npos) break;
        numeral += kLetters[at];
        sum += kValues[at] - (previous < kValues[at] ? 2 * previous : 0);
        previous = kValues[at];
    }
    if (numeral == roman_numeral(sum)) return sum;
    return Error(SqlState::kInvalidTextRepresentation, "invalid Roman numeral");
}

Result<std::int64_t> read_roman_template(std::string_view text, const NumberTemplate& format) {
    const auto is_roman = [](const NumberPart& part) {
        return part.mark == NumberMark::kRomanUpper || part.mark == NumberMark::kRomanLower;
    };
    if (std::ranges::count_if(format.parts, is_roman) > 1)
        return Error(SqlState::kSyntaxError, "cannot use \"RN\" twice");
    if (format.has_zero || format.has_point || format.brackets || format.blank || format.sign ||
        format.plus || format.minus || format.scaled)
        return Error(SqlState::kSyntaxError, "\"RN\" is incompatible with other formats")
            .detail(R"("RN" may only be used together with "FM".)");
    const auto skipped = std::ranges::find_if(format.parts, is_roman) - format.parts.begin();
    text.remove_prefix(character_offset(text, static_cast<std::size_t>(skipped)));
    if (text.empty()) return invalid_text("numeric", " ");
    return read_roman_numeral(text);
}

Result<bool> to_number(std::string_view text, std::string_view format_text, std::string& out) {
    if (format_text.empty()) return false;
    const NumberTemplate format =
        *TRY(cached_template<NumberTemplate>(format_text, parse_number_template));
    if (format.exponent)
        return Error(SqlState::kFeatureNotSupported, "\"EEEE\" not supported for input");
    if (format.roman) {
        encode_numeric(Numeric::of(TRY(read_roman_template(text, format))), out);
        return true;
    }
    NumberReader reader(format, text);
    Numeric value = TRY(parse_numeric(reader.read()));
    const int scale = reader.digits_behind();
    constexpr int kTypmodOffset = 4;
    value = TRY(fit_numeric(
        value, ((format.before + format.multiplier + scale) << 16 | scale) + kTypmodOffset));
    if (format.scaled) {
        const Numeric factor = TRY(power_numeric(Numeric::of(10), Numeric::of(-format.multiplier)));
        value = TRY(multiply_numerics(value, factor));
    }
    encode_numeric(value, out);
    return true;
}

constexpr FunctionSpec kNumberReaders[] = {
    format_dependent(function(1777, "to_number(text, text) -> numeric", vectorise<to_number>,
                              "Parses a number according to a template.",
                              {"SELECT to_number('12,454.8-', '99G999D9S')", "-12454.8"})),
};

}  // namespace

std::span<const FunctionSpec> number_reader_functions() {
    return kNumberReaders;
}

}  // namespace aerolith

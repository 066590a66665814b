#include <cmath>

#include "functions/families.h"
#include "functions/format/format.h"
#include "functions/format/number_template.h"
#include "functions/format/template_cache.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/numeric/numeric_math.h"

namespace aerolith {
namespace {

/// Formats a number according to a template. `digits` has no sign and has `format.after` digits after the decimal
/// point.
class NumberPrinter {
  public:
    NumberPrinter(const NumberTemplate& format, bool negative, std::string digits, std::string& out)
        : format_(format), negative_(negative), digits_(std::move(digits)), out_(out) {
        std::size_t point = digits_.find('.');
        auto whole = static_cast<int>(point == std::string::npos ? digits_.size() : point);
        spaces_ = format.before - whole;
        if (spaces_ < 0) overflow();
        if (format.fill && format.has_point) find_relevant();
        count_ = format.after + format.before - 1;
        brackets_ = format.brackets && (negative_ || !format.fill || format.minus || format.plus);
        sign_behind_ = format.before_sign == -1 || format.before_sign == format.before;
        sign_written_ =
            format.plus || format.minus ? format.minus : !negative_ && format.fill && !format.sign;
        if (!sign_written_ && spaces_ == 0) ++count_;
    }

    Status print(char currency) {
        for (const NumberPart& part : format_.parts) {
            switch (part.mark) {
                case NumberMark::kDigit:
                case NumberMark::kZeroDigit:
                case NumberMark::kPoint:
                    digit(part.mark);
                    break;
                case NumberMark::kComma:
                    if (inside_)
                        out_ += ',';
                    else if (!format_.fill)
                        out_ += ' ';
                    break;
                case NumberMark::kCurrency:
                    out_ += currency;
                    break;
                case NumberMark::kOrdinalUpper:
                case NumberMark::kOrdinalLower:
                    if (negative_ || format_.has_point || digits_[0] == '#') break;
                    if (!std::isdigit(digits_.back()))
                        return error(SqlState::kInvalidTextRepresentation, "\"{}\" is not a number",
                                     digits_);
                    out_ += ordinal_suffix(digits_, part.mark == NumberMark::kOrdinalUpper);
                    break;
                case NumberMark::kMinus:
                    if (negative_)
                        out_ += '-';
                    else if (!format_.fill)
                        out_ += ' ';
                    break;
                case NumberMark::kPlus:
                    if (!negative_)
                        out_ += '+';
                    else if (!format_.fill)
                        out_ += ' ';
                    break;
                case NumberMark::kPlusMinus:
                    out_ += negative_ ? '-' : '+';
                    break;
                case NumberMark::kRomanUpper:
                case NumberMark::kRomanLower:
                    break;
                case NumberMark::kCharacter:
                    out_ += part.text;
                    break;
            }
        }
        // PostgreSQL's output ends where a float runs out of significant digits.
        out_.resize(std::strlen(out_.c_str()));
        return {};
    }

  private:
    void overflow() {
        digits_.assign(static_cast<std::size_t>(format_.before), '#');
        digits_ += '.';
        digits_.append(static_cast<std::size_t>(format_.after), '#');
        spaces_ = 0;
    }

    /// With FM, trailing zeros are omitted except where the template has a 0. Finds the last digit to print.
    void find_relevant() {
        std::size_t point = digits_.find('.');
        if (point == std::string::npos) return;
        relevant_ = static_cast<int>(point);
        for (std::size_t i = point + 1; i < digits_.size(); ++i) {
            if (digits_[i] != '0') relevant_ = static_cast<int>(i);
        }
        if (format_.zero_end > spaces_) {
            int last_zero =
                std::min(format_.zero_end - spaces_, static_cast<int>(digits_.size()) - 1);
            relevant_ = std::max(relevant_, last_zero);
        }
    }

    /// A lone zero before the point is not written.
    bool at_bare_zero() const {
        return !format_.has_zero && at_ == 0 && !digits_.empty() && digits_[0] == '0' &&
               format_.after != 0;
    }
    bool relevant_is_point() const {
        return relevant_ >= 0 && digits_[static_cast<std::size_t>(relevant_)] == '.';
    }

    void write_sign() {
        bool reached =
            position_ >= spaces_ || (format_.has_zero && format_.zero_start - 1 == position_);
        if (sign_written_ || !reached || (at_bare_zero() && !relevant_is_point())) return;
        if (format_.sign) {
            if (sign_behind_) return;
            out_ += negative_ ? '-' : '+';
        } else if (brackets_) {
            out_ += negative_ ? '<' : ' ';
        } else if (negative_) {
            out_ += '-';
        } else if (!format_.fill) {
            out_ += ' ';
        }
        sign_written_ = true;
    }

    void digit(NumberMark mark) {
        write_sign();
        inside_ = false;
        bool before_zeros = !format_.has_zero || format_.zero_start - 1 > position_;
        if (position_ < spaces_ && before_zeros) {
            if (!format_.fill) out_ += ' ';
        } else if (position_ < spaces_) {
            out_ += '0';
            inside_ = true;
        } else {
            write_digit(mark);
        }
        int end = count_ + (spaces_ > 0 ? 1 : 0) + (format_.has_point ? 1 : 0);
        if (relevant_ >= 0 && relevant_ == at_) end = position_;
        if (position_ + 1 == end) {
            if (sign_written_ && brackets_)
                out_ += negative_ ? '>' : ' ';
            else if (format_.sign && sign_behind_)
                out_ += negative_ ? '-' : '+';
        }
        ++position_;
    }

    void write_digit(NumberMark mark) {
        char current =
            at_ < static_cast<int>(digits_.size()) ? digits_[static_cast<std::size_t>(at_)] : '\0';
        if (current == '.') {
            if (!relevant_is_point() || format_.fill) out_ += '.';
        } else if (!(relevant_ >= 0 && at_ > relevant_ && mark != NumberMark::kZeroDigit)) {
            if (at_bare_zero()) {
                if (!format_.fill)
                    out_ += ' ';
                else if (relevant_is_point())
                    out_ += '0';
            } else {
                out_ += current;
                inside_ = true;
            }
        }
        if (current != '\0') ++at_;
    }

    const NumberTemplate& format_;
    bool negative_;
    std::string digits_;
    std::string& out_;
    int spaces_ = 0, position_ = 0, at_ = 0, count_ = 0, relevant_ = -1;
    bool sign_written_ = false, sign_behind_ = false, brackets_ = false, inside_ = false;
};

void print_roman(char currency, const NumberTemplate& format, std::int64_t value,
                 std::string& out) {
    for (const NumberPart& part : format.parts) {
        const bool is_space = part.mark == NumberMark::kComma || part.mark == NumberMark::kMinus ||
                              part.mark == NumberMark::kPlus;
        if (part.mark == NumberMark::kCurrency) out += currency;
        if (is_space && !format.fill) out += ' ';
        out += part.text;
        if (part.mark != NumberMark::kRomanUpper && part.mark != NumberMark::kRomanLower) continue;
        std::string roman = roman_numeral(value);
        if (part.mark == NumberMark::kRomanLower)
            for (char& c : roman) c = static_cast<char>(std::tolower(c));
        fmt::format_to(std::back_inserter(out), "{:>{}}", roman, format.fill ? 1 : 15);
    }
}

/// Returns the EEEE output for NaN and infinity.
std::string no_exponent_form(const NumberTemplate& format) {
    return fmt::format(" {}.{}", std::string(static_cast<std::size_t>(format.before), '#'),
                       std::string(static_cast<std::size_t>(format.after) + 4, '#'));
}
std::string exponent_form(double value, const NumberTemplate& format) {
    return std::isfinite(value) ? fmt::format("{: .{}e}", value, format.after)
                                : no_exponent_form(format);
}
std::string exponent_form(Numeric value, const NumberTemplate& format) {
    if (!value.finite()) return no_exponent_form(format);
    const int exponent = value.is_zero() ? 0 : digit_count(value) - 1 - value.scale;
    value.scale += exponent;
    return fmt::format("{}{}e{:+03}", value.negative ? "" : " ",
                       numeric_text(round_numeric(value, format.after)), exponent);
}

/// `text` must have as many fractional digits as the template.
Status print_digits(char currency, std::string_view text, NumberTemplate format, std::string& out) {
    format.before += format.multiplier;
    const bool negative = text.starts_with('-');
    return NumberPrinter(format, negative, std::string(text.substr(negative)), out).print(currency);
}

Status print_exact(char currency, const Numeric& value, const NumberTemplate& format,
                   std::string& out) {
    if (format.roman) {
        if (!value.finite())
            return error(SqlState::kFeatureNotSupported, "cannot convert {} to integer",
                         value.nan ? "NaN" : "infinity");
        const std::optional<std::int64_t> whole = numeric_to_int64(value);
        if (!whole || *whole != static_cast<std::int32_t>(*whole))
            return Error(SqlState::kNumericValueOutOfRange, "integer out of range");
        print_roman(currency, format, *whole, out);
    } else if (format.exponent) {
        out += exponent_form(value, format);
    } else {
        const Numeric factor = Numeric::of(big_power_of_ten(format.multiplier), 0);
        const Numeric scaled = TRY(multiply_numerics(value, factor));
        TRY(print_digits(currency, numeric_text(round_numeric(scaled, format.after)), format, out));
    }
    return {};
}

Status numeric_to_char(EvalContext& context, std::string_view value, std::string_view text,
                       std::string& out) {
    return print_exact(context.format().currency_symbol, decode_numeric(value),
                       *TRY(cached_template<NumberTemplate>(text, parse_number_template)), out);
}

template <class T>
Status integer_to_char(EvalContext& context, T value, std::string_view text, std::string& out) {
    const NumberTemplate format =
        *TRY(cached_template<NumberTemplate>(text, parse_number_template));
    if (format.exponent && sizeof(T) == 4) {
        out += exponent_form(static_cast<double>(value), format);
        return {};
    }
    T scaled = value;
    for (int i = 0; i < format.multiplier && !format.roman; ++i)
        if (__builtin_mul_overflow(scaled, 10, &scaled))
            return error(SqlState::kNumericValueOutOfRange, "{} out of range",
                         sizeof(T) == 4 ? "integer" : "bigint");
    return print_exact(context.format().currency_symbol, Numeric::of(value), format, out);
}

/// Prints no more fractional digits than the precision of T guarantees.
template <class T>
Status float_to_char(EvalContext& context, T value, std::string_view text, std::string& out) {
    NumberTemplate format = *TRY(cached_template<NumberTemplate>(text, parse_number_template));
    if (format.roman) {
        print_roman(context.format().currency_symbol, format,
                    std::abs(value) < 1e6 ? std::llrint(value) : 0, out);
        return {};
    }
    if (format.exponent) {
        out += exponent_form(static_cast<double>(value), format);
        return {};
    }
    const double scaled = value * static_cast<T>(std::pow(10.0, format.multiplier));
    auto digits = [](double number, int after) -> std::string {
        if (std::isinf(number)) return number < 0 ? "-Infinity" : "Infinity";
        return std::isnan(number) ? "NaN" : fmt::format("{:.{}f}", number, after);
    };
    const auto whole = static_cast<int>(digits(std::abs(scaled), 0).size());
    format.after = std::clamp(std::numeric_limits<T>::digits10 - whole, 0, format.after);
    const std::string printed = digits(scaled, format.after);
    return print_digits(context.format().currency_symbol, printed, std::move(format), out);
}

constexpr FunctionSpec kNumberFormats[] = {
    format_dependent(function(1772, "to_char(numeric, text) -> text", vectorise<numeric_to_char>,
                              "Formats a number according to a template.",
                              {"SELECT to_char(1234.5, 'FM9,999.00')", "1,234.50"})),
    format_dependent(function(
        1773, "to_char(integer, text) -> text", vectorise<integer_to_char<std::int32_t>>,
        "Formats a number according to a template.", {"SELECT to_char(125, '999')", " 125"})),
    format_dependent(function(
        1774, "to_char(bigint, text) -> text", vectorise<integer_to_char<std::int64_t>>,
        "Formats a number according to a template.", {"SELECT to_char(-7::bigint, 'S00')", "-07"})),
    format_dependent(function(1775, "to_char(real, text) -> text", vectorise<float_to_char<float>>,
                              "Formats a number according to a template.",
                              {"SELECT to_char(125.8::real, '999D9')", " 125.8"})),
    format_dependent(function(1776, "to_char(double precision, text) -> text",
                              vectorise<float_to_char<double>>,
                              "Formats a number according to a template.",
                              {"SELECT to_char(0.1::float8, '0.9')", " 0.1"})),
};

}  // namespace

std::span<const FunctionSpec> number_format_functions() {
    return kNumberFormats;
}

}  // namespace aerolith

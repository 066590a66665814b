#include "common/bytes.h"
#include "types/behaviours.h"
#include "types/numeric/numeric.h"
#include "types/numeric/numeric_key.h"
#include "types/numeric/small_numeric.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

constexpr std::uint16_t kSignNegative = 0x4000, kSignNan = 0xC000, kSignInfinity = 0xD000,
                        kSignMinusInfinity = 0xF000;
constexpr int kInfinityScale = 0x20;

Error invalid_numeric(std::string_view what) {
    return error(SqlState::kInvalidBinaryRepresentation, "invalid {} in external \"numeric\" value",
                 what);
}

void append_header(std::size_t count, int weight, std::uint16_t sign, int scale, std::string& out) {
    append_big(out, static_cast<std::uint16_t>(count));
    append_big(out, static_cast<std::uint16_t>(weight));
    append_big(out, sign);
    append_big(out, static_cast<std::uint16_t>(scale));
}

/// Parses PostgreSQL's binary format of numeric: digit count, weight, sign and scale (16 bits each), followed by the
/// base-10000 digits.
Result<Numeric> receive_numeric(std::string_view wire) {
    if (wire.size() < 8) return truncated_binary();
    auto field = [&](std::size_t at) { return load_big<std::uint16_t>(wire.data() + at); };
    std::size_t count = field(0);
    int weight = static_cast<std::int16_t>(field(2));
    std::uint16_t sign = field(4);
    int scale = field(6);
    if (sign == kSignNan) return Numeric::not_a_number();
    if (sign == kSignInfinity || sign == kSignMinusInfinity)
        return Numeric::infinity(sign == kSignMinusInfinity);
    if (sign != 0 && sign != kSignNegative) return invalid_numeric("sign");
    if (scale > 0x3FFF) return invalid_numeric("scale");
    TRY(check_binary_size(wire, 8 + 2 * count));
    BigInteger magnitude;
    for (std::size_t i = 0; i < count; ++i) {
        std::uint16_t digit = field(8 + 2 * i);
        if (digit >= 10000) return invalid_numeric("digit");
        magnitude = magnitude * 10000 + digit;
    }
    int exponent = 4 * (weight + 1 - static_cast<int>(count));  // of the last decimal digit
    if (exponent > 0) magnitude *= big_power_of_ten(exponent);
    Numeric value = Numeric::of(std::move(magnitude), std::max(-exponent, 0));
    value.negative = sign == kSignNegative && !value.is_zero();
    return truncate_numeric(value, scale);
}

void send_numeric(const Numeric& value, std::string& out) {
    if (value.nan) return append_header(0, 0, kSignNan, 0, out);
    if (value.infinite)
        return append_header(0, 0, value.negative ? kSignMinusInfinity : kSignInfinity,
                             kInfinityScale, out);
    if (value.is_zero()) return append_header(0, 0, 0, value.scale, out);
    Numeric unscaled = value;
    unscaled.scale = 0;
    unscaled.negative = false;
    std::string digits = numeric_text(unscaled);
    int behind_point = (value.scale + 3) / 4;
    digits.append(static_cast<std::size_t>(behind_point * 4 - value.scale), '0');
    digits.insert(0, (4 - digits.size() % 4) % 4, '0');
    int weight = static_cast<int>(digits.size() / 4) - behind_point - 1;
    while (digits.ends_with("0000")) digits.resize(digits.size() - 4);
    std::size_t start = 0;
    for (; digits.compare(start, 4, "0000") == 0; start += 4) --weight;
    append_header((digits.size() - start) / 4, weight, value.negative ? kSignNegative : 0,
                  value.scale, out);
    for (std::size_t at = start; at < digits.size(); at += 4) {
        int digit = 0;
        for (std::size_t i = 0; i < 4; ++i) digit = digit * 10 + (digits[at + i] - '0');
        append_big(out, static_cast<std::uint16_t>(digit));
    }
}

/// Fast path for input of the form [-]digits[.digits]. Returns nullopt unless the value fits in 64 bits and satisfies
/// `typmod` without rounding.
std::optional<SmallNumeric> parse_small_numeric(std::string_view text, std::int32_t typmod) {
    constexpr int kMaxDigits = 18;
    const bool is_negative = text.starts_with('-');
    text.remove_prefix(is_negative);
    if (text.size() > kMaxDigits) return std::nullopt;
    SmallNumeric number;
    int digits = 0, whole_digits = -1;
    for (const char c : text) {
        if (c >= '0' && c <= '9')
            number.value = number.value * 10 + (c - '0'), ++digits;
        else if (c != '.' || std::exchange(whole_digits, digits) >= 0)
            return std::nullopt;
    }
    if (digits == 0) return std::nullopt;
    if (whole_digits < 0) whole_digits = digits;
    number.scale = digits - whole_digits;
    if (is_negative) number.value = -number.value;
    if (typmod < 4) return number;
    const auto [precision, scale] = NumericModifier(typmod);
    SmallNumeric zero{0, scale};
    if (number.scale > scale || whole_digits > precision - scale ||
        whole_digits + scale > kMaxDigits || !align_scales(number, zero))
        return std::nullopt;
    return number;
}

struct NumericType {
    static Numeric of(Datum value) { return decode_numeric(value.as<std::string_view>()); }

    static Result<Datum> parse(std::string_view text, std::int32_t typmod, const FormatSettings&,
                               std::string& bytes) {
        if (const std::optional<SmallNumeric> small = parse_small_numeric(text, typmod)) {
            char room[SmallNumeric::kMaxBytes];
            bytes += small->encode(room);
            return Datum();
        }
        Numeric value = TRY(parse_numeric(text));
        encode_numeric(TRY(fit_numeric(value, typmod)), bytes);
        return Datum();
    }
    static void print(Datum value, const FormatSettings&, std::string& out) {
        char room[SmallNumeric::kMaxTextBytes];
        const auto small = SmallNumeric::decode(value.as<std::string_view>());
        if (small && small->scale <= SmallNumeric::kMaxPrintedScale)
            out += small->print(room);
        else
            print_numeric(of(value), out);
    }
    static Result<Datum> receive(std::string_view wire, std::int32_t typmod, std::string& bytes) {
        Numeric value = TRY(receive_numeric(wire));
        encode_numeric(TRY(fit_numeric(value, typmod)), bytes);
        return Datum();
    }
    static void send(Datum value, std::string& out) { send_numeric(of(value), out); }
    static int compare(Datum left, Datum right) { return compare_numerics(of(left), of(right)); }
    static std::uint64_t hash(Datum value) {
        Numeric trimmed = trim_numeric(of(value));
        std::string bytes;
        encode_numeric(trimmed, bytes);
        return hash_bytes(bytes);
    }
    static Result<Datum> apply(Datum value, std::int32_t typmod, bool, std::string& bytes) {
        encode_numeric(TRY(fit_numeric(of(value), typmod)), bytes);
        return Datum();
    }
    static std::string print_modifier(std::int32_t typmod) {
        if (typmod < 4) return "";
        const auto [precision, scale] = NumericModifier(typmod);
        return fmt::format("({},{})", precision, scale);
    }
    static Result<std::int32_t> parse_modifier(std::span<const std::int32_t> numbers) {
        if (numbers.empty() || numbers.size() > 2)
            return error(SqlState::kInvalidParameterValue, "invalid NUMERIC type modifier");
        int scale = numbers.size() == 2 ? numbers[1] : 0;
        if (numbers[0] < 1 || numbers[0] > 1000) {
            return error(SqlState::kInvalidParameterValue,
                         "NUMERIC precision {} must be between 1 and 1000", numbers[0]);
        }
        if (scale < -1000 || scale > 1000) {
            return error(SqlState::kInvalidParameterValue,
                         "NUMERIC scale {} must be between -1000 and 1000", scale);
        }
        return (numbers[0] << 16 | (scale & 0x7FF)) + 4;
    }
    /// Key format: see storage/encoding/key_codec.h, whose KeyReader decodes it.
    static void encode_key(Datum datum, std::string& out) {
        Numeric value = of(datum);
        if (value.nan)
            out += '\xF0';
        else if (value.infinite)
            out += value.negative ? '\x20' : '\xE0';
        else
            append_decimal_key(numeric_text(value), out);
    }
};

}  // namespace

void append_decimal_key(std::string_view text, std::string& out) {
    const bool negative = text.starts_with('-');
    const std::size_t first = text.find_first_not_of("-0.");
    if (first == text.npos) return out.push_back('\x80');
    const auto point = static_cast<int>(std::min(text.find('.'), text.size()));
    // A digit's place is the exponent of its power of ten.
    const auto place_of = [&](std::size_t at) {
        return point - static_cast<int>(at) - (std::cmp_less(at, point) ? 1 : 0);
    };
    const auto digit = [&](int place) {
        const auto at = static_cast<std::size_t>(point - place - (place >= 0 ? 1 : 0));
        return at >= first && at < text.size() ? text[at] - '0' : 0;
    };
    const int high = place_of(first) >> 1, low = place_of(text.find_last_not_of("0.")) >> 1;
    out += negative ? '\x40' : '\xC0';
    const std::size_t start = out.size();
    append_big(out, static_cast<std::uint16_t>(high + 1 + 0x8000));
    for (int pair = high; pair >= low; --pair)
        out += static_cast<char>(digit(2 * pair + 1) * 10 + digit(2 * pair) + 1);
    out += '\0';
    for (std::size_t at = start; negative && at < out.size(); ++at)
        out[at] = static_cast<char>(~out[at]);
}

void describe_numeric(TypeInfo& type) {
    type.physical = Physical::kBytes;
    type.parse = NumericType::parse;
    type.print = NumericType::print;
    type.receive = NumericType::receive;
    type.send = NumericType::send;
    type.compare = NumericType::compare;
    type.hash = NumericType::hash;
    type.encode_key = NumericType::encode_key;
    type.apply_typmod = NumericType::apply;
    type.print_typmod = NumericType::print_modifier;
    type.parse_typmod = NumericType::parse_modifier;
}

}  // namespace aerolith

#include <cstdint>
#include <optional>
#include <string_view>

#include "types/behaviours.h"
#include "types/datetime/calendar.h"
#include "types/datetime/datetime_text.h"
#include "types/datetime/interval.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

/// Returns the value of the `count` digits at `at`, or -1 if any character is not a digit.
int read_digits(std::string_view text, std::size_t at, std::size_t count) {
    int value = 0;
    for (std::size_t i = at; i < at + count; ++i) {
        if (text[i] < '0' || text[i] > '9') return -1;
        value = value * 10 + (text[i] - '0');
    }
    return value;
}

// Fast paths for the ISO 8601 formats that most clients send. They return nullopt for any other input, valid or not,
// which must then go through the general parser.

/// Parses a date like "2024-02-29" and returns days since 2000-01-01.
std::optional<std::int64_t> read_iso_date(std::string_view text) {
    if (text.size() != 10 || text[4] != '-' || text[7] != '-') return {};
    int year = read_digits(text, 0, 4), month = read_digits(text, 5, 2),
        day = read_digits(text, 8, 2);
    if (year < 1 || month < 1 || month > 12 || day < 1 || day > days_in_month(year, month))
        return {};
    return days_from_civil(year, month, day);
}

/// Parses a timestamp like "2024-02-29 23:59:58", with up to six fractional digits, and returns microseconds since
/// 2000-01-01.
std::optional<std::int64_t> read_iso_timestamp(std::string_view text) {
    if (text.size() < 19 || text.size() > 26 || text[10] != ' ' || text[13] != ':' ||
        text[16] != ':')
        return {};
    std::optional<std::int64_t> days = read_iso_date(text.substr(0, 10));
    int hour = read_digits(text, 11, 2), minute = read_digits(text, 14, 2),
        second = read_digits(text, 17, 2);
    if (!days || hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 59)
        return {};
    std::int64_t micros = 0;
    if (text.size() > 19) {
        micros = text[19] == '.' && text.size() > 20 ? read_digits(text, 20, text.size() - 20) : -1;
        if (micros < 0) return {};
        for (std::size_t digits = text.size() - 20; digits < 6; ++digits) micros *= 10;
    }
    return *days * kMicrosPerDay + hour * kMicrosPerHour + minute * kMicrosPerMinute +
           second * kMicrosPerSecond + micros;
}

std::string print_precision(std::int32_t typmod) {
    return typmod < 0 ? "" : fmt::format("({})", typmod);
}

template <bool with_zone, bool timestamp>
Result<std::int32_t> parse_precision(std::span<const std::int32_t> numbers) {
    constexpr std::string_view kName = timestamp ? "TIMESTAMP" : "TIME";
    if (numbers.size() != 1)
        return Error(SqlState::kInvalidParameterValue, "invalid type modifier");
    if (numbers[0] < 0) {
        return error(SqlState::kInvalidParameterValue, "{}({}){} precision must not be negative",
                     kName, numbers[0], with_zone ? " WITH TIME ZONE" : "");
    }
    return std::min(numbers[0], 6);
}

Result<Datum> apply_precision(Datum value, std::int32_t typmod, bool, std::string&) {
    if (is_infinite_timestamp(value.as<std::int64_t>())) return value;
    return Datum::of(round_to_precision(value.as<std::int64_t>(), typmod));
}

Result<Datum> parse_date(std::string_view text, std::int32_t, const FormatSettings& settings,
                         std::string&) {
    if (auto days = read_iso_date(text)) return Datum::of(static_cast<std::int32_t>(*days));
    ParsedDateTime parsed = TRY(parse_datetime(text, "date", settings));
    if (parsed.infinity) return Datum::of(kDateInfinity);
    if (parsed.minus_infinity) return Datum::of(kDateMinusInfinity);
    if (!parsed.has_date)
        return error(SqlState::kInvalidDatetimeFormat, "invalid input syntax for type date: \"{}\"",
                     text);
    if (!is_valid_date(parsed.days))
        return error(SqlState::kDatetimeFieldOverflow, "date out of range: \"{}\"", text);
    return Datum::of(static_cast<std::int32_t>(parsed.days));
}
Result<Datum> receive_date(std::string_view wire, std::int32_t, std::string&) {
    const auto days = TRY(receive_integer<std::int32_t>(wire));
    if (!is_infinite_date(days) && !is_valid_date(days))
        return Error(SqlState::kDatetimeFieldOverflow, "date out of range");
    return Datum::of(days);
}
Result<Datum> receive_timestamp(std::string_view wire, std::int32_t typmod, std::string&) {
    const auto micros = TRY(receive_integer<std::int64_t>(wire));
    if (is_infinite_timestamp(micros)) return Datum::of(micros);
    if (!is_valid_timestamp(micros))
        return Error(SqlState::kDatetimeFieldOverflow, "timestamp out of range");
    return Datum::of(round_to_precision(micros, typmod));
}
Result<Datum> receive_time(std::string_view wire, std::int32_t typmod, std::string&) {
    const auto micros = TRY(receive_integer<std::int64_t>(wire));
    if (micros < 0 || micros > kMicrosPerDay)
        return Error(SqlState::kDatetimeFieldOverflow, "time out of range");
    return Datum::of(round_to_precision(micros, typmod));
}
void print_date_datum(Datum value, const FormatSettings& settings, std::string& out) {
    print_date(value.as<std::int32_t>(), settings, out);
}

template <bool with_zone>
struct TimestampType {
    static constexpr std::string_view kName = with_zone ? "timestamp with time zone" : "timestamp";
    static Result<Datum> parse(std::string_view text, std::int32_t typmod,
                               const FormatSettings& settings, std::string&) {
        if constexpr (!with_zone) {
            if (auto micros = read_iso_timestamp(text))
                return Datum::of(round_to_precision(*micros, typmod));
        }
        ParsedDateTime parsed = TRY(parse_datetime(text, kName, settings));
        if (parsed.infinity) return Datum::of(kTimestampInfinity);
        if (parsed.minus_infinity) return Datum::of(kTimestampMinusInfinity);
        if (!parsed.has_date)
            return error(SqlState::kInvalidDatetimeFormat,
                         "invalid input syntax for type {}: \"{}\"", kName, text);
        auto out_of_range = [&] {
            return error(SqlState::kDatetimeFieldOverflow, "timestamp out of range: \"{}\"", text);
        };
        if (parsed.days < kFirstDay - 1 || parsed.days > kTimestampEnd / kMicrosPerDay)
            return out_of_range();
        std::int64_t value = with_zone ? parsed.utc(settings) : parsed.local();
        if (!is_valid_timestamp(value)) return out_of_range();
        return Datum::of(round_to_precision(value, typmod));
    }
    static void print(Datum value, const FormatSettings& settings, std::string& out) {
        if constexpr (with_zone)
            print_timestamptz(value.as<std::int64_t>(), settings, out);
        else
            print_timestamp(value.as<std::int64_t>(), settings, out);
    }
};

struct TimeType {
    static Result<Datum> parse(std::string_view text, std::int32_t typmod,
                               const FormatSettings& settings, std::string&) {
        ParsedDateTime parsed = TRY(parse_datetime(text, "time", settings));
        if (!parsed.has_time || parsed.infinity || parsed.minus_infinity)
            return error(SqlState::kInvalidDatetimeFormat,
                         "invalid input syntax for type time: \"{}\"", text);
        return Datum::of(round_to_precision(parsed.time_of_day, typmod));
    }
    static void print(Datum value, const FormatSettings&, std::string& out) {
        print_time_of_day(value.as<std::int64_t>(), out);
    }
};

/// A timetz is stored in an Interval: `microseconds` is the local time and `days` is the zone offset in seconds west of
/// UTC.
struct TimetzType {
    static std::int64_t utc(const Interval& time) {
        return time.microseconds + time.days * kMicrosPerSecond;
    }
    static Result<Datum> parse(std::string_view text, std::int32_t typmod,
                               const FormatSettings& settings, std::string&) {
        ParsedDateTime parsed = TRY(parse_datetime(text, "time with time zone", settings));
        if (!parsed.has_time || parsed.infinity || parsed.minus_infinity)
            return error(SqlState::kInvalidDatetimeFormat,
                         "invalid input syntax for type time with time zone: \"{}\"", text);
        std::int32_t offset = 0;
        if (parsed.offset)
            offset = *parsed.offset;
        else {
            Zone zone = parsed.zone ? *parsed.zone : session_zone(settings);
            std::int64_t moment = settings.now;
            if (parsed.has_date) moment = zone.to_utc(parsed.local());
            offset = zone.offset_at(moment);
        }
        return Datum::of(Interval{round_to_precision(parsed.time_of_day, typmod), -offset, 0});
    }
    static void print(Datum value, const FormatSettings&, std::string& out) {
        Interval time = value.as<Interval>();
        print_time_of_day(time.microseconds, out);
        print_offset(-time.days, out);
    }
    static Result<Datum> receive(std::string_view wire, std::int32_t typmod, std::string& bytes) {
        constexpr std::int32_t kZoneLimitSeconds = 16 * 3600;
        TRY(check_binary_size(wire, 12));
        const auto micros = TRY(receive_time(wire.substr(0, 8), typmod, bytes)).as<std::int64_t>();
        const auto zone = load_big<std::int32_t>(wire.data() + 8);
        if (zone <= -kZoneLimitSeconds || zone >= kZoneLimitSeconds)
            return Error(SqlState::kInvalidTimeZoneDisplacementValue,
                         "time zone displacement out of range");
        return Datum::of(Interval{micros, zone, 0});
    }
    static void send(Datum value, std::string& out) {
        append_big(out, value.as<Interval>().microseconds);
        append_big(out, value.as<Interval>().days);
    }
    static int compare(Datum left, Datum right) {
        Interval l = left.as<Interval>(), r = right.as<Interval>();
        if (utc(l) != utc(r)) return utc(l) < utc(r) ? -1 : 1;
        return l.days < r.days ? -1 : l.days > r.days;
    }
    static std::uint64_t hash(Datum value) {
        Interval time = value.as<Interval>();
        return hash_integer(static_cast<std::uint64_t>(time.microseconds) * 31 +
                            static_cast<std::uint32_t>(time.days));
    }
    static void encode_key(Datum value, std::string& out) {
        append_signed_key(utc(value.as<Interval>()), out);
        append_signed_key(value.as<Interval>().days, out);
    }
    static Result<Datum> apply(Datum value, std::int32_t typmod, bool, std::string&) {
        Interval time = value.as<Interval>();
        time.microseconds = round_to_precision(time.microseconds, typmod);
        return Datum::of(time);
    }
};

struct IntervalType {
    static Result<Datum> parse(std::string_view text, std::int32_t typmod,
                               const FormatSettings& settings, std::string&) {
        return Datum::of(TRY(parse_interval(text, typmod, settings)));
    }
    static void print(Datum value, const FormatSettings& settings, std::string& out) {
        print_interval(value.as<Interval>(), settings.interval_style, out);
    }
    static Result<Datum> receive(std::string_view wire, std::int32_t typmod, std::string&) {
        TRY(check_binary_size(wire, 16));
        Interval value{load_big<std::int64_t>(wire.data()), load_big<std::int32_t>(wire.data() + 8),
                       load_big<std::int32_t>(wire.data() + 12)};
        return Datum::of(TRY(fit_interval(value, typmod)));
    }
    static void send(Datum value, std::string& out) {
        Interval interval = value.as<Interval>();
        append_big(out, interval.microseconds);
        append_big(out, interval.days);
        append_big(out, interval.months);
    }
    static int compare(Datum left, Datum right) {
        __int128 l = interval_span(left.as<Interval>()), r = interval_span(right.as<Interval>());
        return l < r ? -1 : l > r;
    }
    static std::uint64_t hash(Datum value) {
        return hash_integer(static_cast<std::uint64_t>(interval_span(value.as<Interval>())));
    }
    static void encode_key(Datum value, std::string& out) {
        __int128 span = interval_span(value.as<Interval>());
        append_signed_key(static_cast<std::int64_t>(span >> 64), out);
        append_big(out, static_cast<std::uint64_t>(span));
    }
    static Result<Datum> apply(Datum value, std::int32_t typmod, bool, std::string&) {
        return Datum::of(TRY(fit_interval(value.as<Interval>(), typmod)));
    }
    static Result<std::int32_t> parse_modifier(std::span<const std::int32_t> numbers) {
        if (numbers.empty() || numbers.size() > 2)
            return Error(SqlState::kInvalidParameterValue, "invalid INTERVAL type modifier");
        std::int32_t precision = 0xFFFF;
        if (numbers.size() == 2) {
            if (numbers[1] < 0) {
                return error(SqlState::kInvalidParameterValue,
                             "INTERVAL({}) precision must not be negative", numbers[1]);
            }
            precision = std::min(numbers[1], 6);
        }
        return (numbers[0] & 0x7FFF) << 16 | precision;
    }
};

}  // namespace

void describe_date(TypeInfo& type) {
    describe_int4(type);
    type.parse = parse_date;
    type.receive = receive_date;
    type.print = print_date_datum;
}

void describe_timestamp(TypeInfo& type) {
    describe_int8(type);
    type.parse = TimestampType<false>::parse;
    type.receive = receive_timestamp;
    type.print = TimestampType<false>::print;
    type.apply_typmod = apply_precision;
    type.print_typmod = print_precision;
    type.parse_typmod = parse_precision<false, true>;
}

void describe_timestamptz(TypeInfo& type) {
    describe_timestamp(type);
    type.parse = TimestampType<true>::parse;
    type.print = TimestampType<true>::print;
    type.parse_typmod = parse_precision<true, true>;
}

void describe_time(TypeInfo& type) {
    describe_timestamp(type);
    type.parse = TimeType::parse;
    type.receive = receive_time;
    type.print = TimeType::print;
    type.parse_typmod = parse_precision<false, false>;
}

void describe_timetz(TypeInfo& type) {
    type.physical = Physical::kInterval;
    type.parse = TimetzType::parse;
    type.print = TimetzType::print;
    type.receive = TimetzType::receive;
    type.send = TimetzType::send;
    type.compare = TimetzType::compare;
    type.hash = TimetzType::hash;
    type.encode_key = TimetzType::encode_key;
    type.apply_typmod = TimetzType::apply;
    type.print_typmod = print_precision;
    type.parse_typmod = parse_precision<true, false>;
}

void describe_interval(TypeInfo& type) {
    type.physical = Physical::kInterval;
    type.parse = IntervalType::parse;
    type.print = IntervalType::print;
    type.receive = IntervalType::receive;
    type.send = IntervalType::send;
    type.compare = IntervalType::compare;
    type.hash = IntervalType::hash;
    type.encode_key = IntervalType::encode_key;
    type.apply_typmod = IntervalType::apply;
    type.print_typmod = interval_modifier_text;
    type.parse_typmod = IntervalType::parse_modifier;
}

}  // namespace aerolith

#include <charconv>
#include <cmath>
#include <limits>
#include <optional>

#include "types/datetime/datetime_fields.h"
#include "types/datetime/interval.h"
#include "types/datetime/interval_infinity.h"
#include "types/datetime/interval_sum.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

// One bit per unit, because each unit may appear only once in the input.
enum UnitFlag : unsigned {
    kUnitMicros = 1,
    kUnitMillis = 2,
    kUnitSeconds = 4,
    kUnitMinutes = 8,
    kUnitHours = 16,
    kUnitDays = 32,
    kUnitWeeks = 64,
    kUnitMonths = 128,
    kUnitYears = 256,
    kUnitDecades = 512,
    kUnitCenturies = 1024,
    kUnitMillennia = 2048,
};
constexpr unsigned kUnitTime = kUnitMicros | kUnitMillis | kUnitSeconds | kUnitMinutes | kUnitHours;

struct Unit {
    std::string_view name;
    UnitFlag flag;
};
constexpr Unit kUnits[] = {
    {"c", kUnitCenturies},
    {"cent", kUnitCenturies},
    {"centuries", kUnitCenturies},
    {"century", kUnitCenturies},
    {"d", kUnitDays},
    {"day", kUnitDays},
    {"days", kUnitDays},
    {"dec", kUnitDecades},
    {"decade", kUnitDecades},
    {"decades", kUnitDecades},
    {"decs", kUnitDecades},
    {"h", kUnitHours},
    {"hour", kUnitHours},
    {"hours", kUnitHours},
    {"hr", kUnitHours},
    {"hrs", kUnitHours},
    {"m", kUnitMinutes},
    {"microsecon", kUnitMicros},
    {"mil", kUnitMillennia},
    {"millennia", kUnitMillennia},
    {"millennium", kUnitMillennia},
    {"millisecon", kUnitMillis},
    {"mils", kUnitMillennia},
    {"min", kUnitMinutes},
    {"mins", kUnitMinutes},
    {"minute", kUnitMinutes},
    {"minutes", kUnitMinutes},
    {"mon", kUnitMonths},
    {"mons", kUnitMonths},
    {"month", kUnitMonths},
    {"months", kUnitMonths},
    {"ms", kUnitMillis},
    {"msec", kUnitMillis},
    {"msecond", kUnitMillis},
    {"mseconds", kUnitMillis},
    {"msecs", kUnitMillis},
    {"s", kUnitSeconds},
    {"sec", kUnitSeconds},
    {"second", kUnitSeconds},
    {"seconds", kUnitSeconds},
    {"secs", kUnitSeconds},
    {"us", kUnitMicros},
    {"usec", kUnitMicros},
    {"usecond", kUnitMicros},
    {"useconds", kUnitMicros},
    {"usecs", kUnitMicros},
    {"w", kUnitWeeks},
    {"week", kUnitWeeks},
    {"weeks", kUnitWeeks},
    {"y", kUnitYears},
    {"year", kUnitYears},
    {"years", kUnitYears},
    {"yr", kUnitYears},
    {"yrs", kUnitYears},
};

/// Adds `value` + `fraction` of `unit` to `sum`. Returns false on overflow.
bool add_value(IntervalSum& sum, UnitFlag unit, std::int64_t value, double fraction) {
    switch (unit) {
        case kUnitMicros:
            return sum.add_micros(value, fraction, 1);
        case kUnitMillis:
            return sum.add_micros(value, fraction, 1000);
        case kUnitSeconds:
            return sum.add_micros(value, fraction, kMicrosPerSecond);
        case kUnitMinutes:
            return sum.add_micros(value, fraction, kMicrosPerMinute);
        case kUnitHours:
            return sum.add_micros(value, fraction, kMicrosPerHour);
        case kUnitDays:
            return sum.add_days(value, fraction, 1);
        case kUnitWeeks:
            return sum.add_days(value, fraction, 7);
        case kUnitMonths:
            return sum.add_months(value, fraction);
        case kUnitYears:
            return sum.add_years(value, fraction, 1);
        case kUnitDecades:
            return sum.add_years(value, fraction, 10);
        case kUnitCenturies:
            return sum.add_years(value, fraction, 100);
        case kUnitMillennia:
            return sum.add_years(value, fraction, 1000);
    }
    UNREACHABLE();
}

/// Parses the fields from right to left, because a unit follows its number.
class IntervalReader {
  public:
    IntervalReader(std::string_view text, std::int32_t typmod, IntervalStyle style)
        : text_(text), range_(interval_range(typmod)), style_(style) {}

    /// Returns nullopt if the input is not in this format.
    Result<std::optional<Interval>> read() {
        DateTimeFields split;
        if (!split.split(text_)) return std::optional<Interval>();
        fields_ = split.all();
        find_common_sign();
        for (place_ = fields_.size(); place_-- > 0;) {
            current_flags_ = 0;
            if (!TRY(read_field(fields_[place_])) || current_flags_ & seen_)
                return std::optional<Interval>();
            seen_ |= current_flags_;
        }
        if (seen_ == 0 || awaits_number_) return std::optional<Interval>();
        if (ago_ && !sum_.negate()) return overflow();
        return std::optional<Interval>(TRY(sum_.total()));
    }

  private:
    Error overflow() const {
        return error(SqlState::kIntervalFieldOverflow, "interval field value out of range: \"{}\"",
                     text_);
    }
    /// With IntervalStyle sql_standard, a leading sign applies to all fields unless another field has a sign.
    void find_common_sign() {
        if (style_ != IntervalStyle::kSqlStandard || fields_.empty() || fields_[0].sign != '-')
            return;
        all_negative_ = std::ranges::none_of(
            fields_.subspan(1), [](const DateTimeField& field) { return field.sign != '\0'; });
    }

    Result<bool> read_field(const DateTimeField& field) {
        if (field.kind != FieldKind::kWord) awaits_number_ = false;
        switch (field.kind) {
            case FieldKind::kTime:
                return read_clock(field.text, false);
            case FieldKind::kOffset:
                if (field.text.find(':') != field.text.npos &&
                    TRY(read_clock(field.text, field.sign == '-')))
                    return true;
                return read_number(field);
            case FieldKind::kDate:
            case FieldKind::kNumber:
                return read_number(field);
            case FieldKind::kWord:
                return read_word(field.text);
            case FieldKind::kSpecial:
                return false;
        }
        UNREACHABLE();
    }
    bool read_word(std::string_view word) {
        for (const Unit& unit : kUnits) {
            if (!same_datetime_word(unit.name, word)) continue;
            unit_ = unit.flag;
            unit_missing_ = false;
            return !std::exchange(awaits_number_, true);
        }
        DateTimeWordKind kind = find_datetime_word(word).kind;
        if (same_datetime_word("ago", word) && place_ + 1 == fields_.size())
            ago_ = unit_missing_ = true;
        else if (kind != DateTimeWordKind::kIgnored)
            return false;
        return true;
    }

    UnitFlag default_unit() const {
        using namespace interval_field;
        if (range_ == kAll || range_ & kSecond) return kUnitSeconds;
        if (range_ & kMinute) return kUnitMinutes;
        if (range_ & kHour) return kUnitHours;
        if (range_ & kDay) return kUnitDays;
        return range_ & kMonth ? kUnitMonths : kUnitYears;
    }
    Result<bool> read_number(const DateTimeField& field) {
        if (unit_missing_) return false;
        UnitFlag unit = unit_ ? *unit_ : default_unit();
        unit_ = unit;
        bool negative = field.sign == '-';
        std::string_view rest = field.text;
        std::int64_t value = 0;
        double fraction = 0;
        if (!rest.starts_with('.') && !TRY(take_number(rest, negative, value))) return false;
        if (rest.starts_with('-')) {  // SQL's years-months
            rest.remove_prefix(1);
            std::int64_t months = 0;
            if (!TRY(take_number(rest, false, months))) return false;
            if (months >= 12) return overflow();
            if (!rest.empty()) return false;
            unit = kUnitMonths;
            unit_ = unit;
            if (__builtin_mul_overflow(value, std::int64_t{12}, &value) ||
                __builtin_add_overflow(value, negative ? -months : months, &value))
                return overflow();
        } else if (rest.starts_with('.')) {
            if (!take_fraction(rest, fraction)) return false;
            if (negative) fraction = -fraction;
        } else if (!rest.empty()) {
            return false;
        }
        if (all_negative_ && value > 0) value = -value;
        if (all_negative_ && fraction > 0) fraction = -fraction;
        if (!add_value(sum_, unit, value, fraction)) return overflow();
        current_flags_ = unit;
        if (unit == kUnitSeconds && fraction != 0) current_flags_ |= kUnitMillis | kUnitMicros;
        if (unit == kUnitHours) unit_ = kUnitDays;
        return true;
    }
    /// Parses the sign together with the digits, so that INT64_MIN does not overflow.
    Result<bool> take_number(std::string_view& rest, bool negative, std::int64_t& value) const {
        char digits[32] = {'-'};
        std::size_t size = 0;
        while (size < rest.size() && rest[size] >= '0' && rest[size] <= '9') ++size;
        if (size == 0) return false;
        std::string_view number = rest.substr(0, size);
        rest.remove_prefix(size);
        while (number.size() > 1 && number[0] == '0') number.remove_prefix(1);
        if (number.size() > 20) return overflow();
        number.copy(digits + 1, number.size());
        const char* start = digits + !negative;
        if (std::from_chars(start, digits + 1 + number.size(), value).ec != std::errc())
            return overflow();
        return true;
    }
    static bool take_fraction(std::string_view text, double& fraction) {
        if (text.size() == 1) return true;
        auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), fraction);
        return failure == std::errc() && end == text.data() + text.size();
    }

    /// Parses "hh:mm:ss.f". A number without a unit before it counts days.
    Result<bool> read_clock(std::string_view text, bool negative) {
        std::int64_t hours = 0, minutes = 0, seconds = 0;
        double fraction = 0;
        if (!TRY(take_number(text, false, hours)) || !text.starts_with(':')) return false;
        text.remove_prefix(1);
        if (!TRY(take_number(text, false, minutes))) return false;
        bool short_form =
            text.starts_with('.') ||
            (text.empty() && range_ == (interval_field::kMinute | interval_field::kSecond));
        if (short_form) {
            if (text.find(':') != text.npos) return false;
            if (hours > std::numeric_limits<std::int32_t>::max()) return overflow();
            seconds = std::exchange(minutes, std::exchange(hours, 0));
        } else if (text.starts_with(':')) {
            text.remove_prefix(1);
            if (!TRY(take_number(text, false, seconds))) return false;
        }
        if (!text.empty() && (!text.starts_with('.') || !take_fraction(text, fraction)))
            return false;
        if (minutes > 59 || seconds > 60) return overflow();
        auto micros = static_cast<std::int64_t>(std::rint(fraction * 1e6));
        IntervalSum time;
        if (!time.add_micros(hours, 0, kMicrosPerHour) ||
            !time.add_micros(minutes, 0, kMicrosPerMinute) ||
            !time.add_micros(seconds, 0, kMicrosPerSecond) || !time.add_micros(micros, 0, 1))
            return overflow();
        if ((negative || all_negative_) && !time.negate()) return overflow();
        if (!sum_.add(time)) return overflow();
        current_flags_ = kUnitTime;
        unit_ = kUnitDays;
        unit_missing_ = false;
        return true;
    }

    std::string_view text_;
    int range_;
    IntervalStyle style_;
    std::span<const DateTimeField> fields_;
    std::size_t place_ = 0;
    unsigned seen_ = 0, current_flags_ = 0;
    std::optional<UnitFlag> unit_;
    bool ago_ = false, unit_missing_ = false, all_negative_ = false;
    bool awaits_number_ = false;  // the field after this one is a unit
    IntervalSum sum_;
};

/// ISO 8601: "P1Y2M3DT4H5M6S", "P0001-02-03T04:05:06", "P00010203T040506".
class IsoIntervalReader {
  public:
    explicit IsoIntervalReader(std::string_view text) : text_(text), rest_(text) {}

    Result<Interval> read() {
        if (rest_.size() < 2 || rest_[0] != 'P') return syntax_error();
        rest_.remove_prefix(1);
        bool in_time = false, any = false;
        while (!rest_.empty()) {
            if (take('T')) {
                in_time = true;
                any = false;
                continue;
            }
            TRY(take_number());
            if (rest_.empty() || rest_[0] == '-' || rest_[0] == ':' || rest_[0] == 'T') {
                if (any) return syntax_error();
                TRY(in_time ? read_plain_time() : read_plain_date());
                if (!rest_.empty() && rest_[0] != 'T') return syntax_error();
                if (in_time && !rest_.empty()) return syntax_error();
                continue;
            }
            TRY(read_unit(in_time));
            any = true;
        }
        return sum_.total();
    }

  private:
    Error syntax_error() const {
        return error(SqlState::kInvalidDatetimeFormat,
                     "invalid input syntax for type interval: \"{}\"", text_);
    }
    Error overflow() const {
        return error(SqlState::kIntervalFieldOverflow, "interval field value out of range: \"{}\"",
                     text_);
    }
    bool take(char wanted) {
        if (rest_.empty() || rest_[0] != wanted) return false;
        rest_.remove_prefix(1);
        return true;
    }
    Status take_number() {
        char first = rest_.empty() ? '\0' : rest_[0];
        if (first != '-' && first != '.' && !(first >= '0' && first <= '9')) return syntax_error();
        std::string_view digits = rest_.substr(first == '-');
        width_ = std::min(digits.find_first_not_of("0123456789"), digits.size());
        double value = 0;
        auto [end, failure] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
        if (failure != std::errc()) return syntax_error();
        rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
        if (!(value >= -1e15 && value <= 1e15)) return overflow();
        value_ = static_cast<std::int64_t>(value);
        fraction_ = value - static_cast<double>(value_);
        return {};
    }
    Status add(UnitFlag unit) {
        return add_value(sum_, unit, value_, fraction_) ? Status() : Status(overflow());
    }
    Status read_unit(bool in_time) {
        char letter = rest_[0];
        rest_.remove_prefix(1);
        if (letter == 'M') return add(in_time ? kUnitMinutes : kUnitMonths);
        if (in_time && letter == 'H') return add(kUnitHours);
        if (in_time && letter == 'S') return add(kUnitSeconds);
        if (!in_time && letter == 'Y') return add(kUnitYears);
        if (!in_time && letter == 'W') return add(kUnitWeeks);
        if (!in_time && letter == 'D') return add(kUnitDays);
        return syntax_error();
    }
    /// Parses yyyymmdd or years-months-days, where trailing components may be omitted.
    Status read_plain_date() {
        constexpr std::size_t kPackedWidth = 8;
        if (width_ == kPackedWidth && !rest_.starts_with('-')) {
            bool fits = sum_.add_years(value_ / 10000, 0, 1) &&
                        sum_.add_months(value_ / 100 % 100, 0) &&
                        sum_.add_days(value_ % 100, fraction_, 1);
            return fits ? Status() : Status(overflow());
        }
        if (rest_.starts_with(':')) return syntax_error();
        TRY(add(kUnitYears));
        for (UnitFlag unit : {kUnitMonths, kUnitDays}) {
            if (!take('-')) break;
            TRY(take_number());
            TRY(add(unit));
        }
        return {};
    }
    /// hhmmss, or hours:minutes:seconds.
    Status read_plain_time() {
        constexpr std::size_t kPackedWidth = 6;
        if (width_ == kPackedWidth && rest_.empty()) {
            bool fits = sum_.add_micros(value_ / 10000, 0, kMicrosPerHour) &&
                        sum_.add_micros(value_ / 100 % 100, 0, kMicrosPerMinute) &&
                        sum_.add_micros(value_ % 100, 0, kMicrosPerSecond) &&
                        sum_.add_micros(0, fraction_, 1);
            return fits ? Status() : Status(overflow());
        }
        TRY(add(kUnitHours));
        for (UnitFlag unit : {kUnitMinutes, kUnitSeconds}) {
            if (!take(':')) break;
            TRY(take_number());
            TRY(add(unit));
        }
        return {};
    }

    std::string_view text_, rest_;
    std::int64_t value_ = 0;
    double fraction_ = 0;
    std::size_t width_ = 0;
    IntervalSum sum_;
};

}  // namespace

/// Returns 1 or -1 if the text is the word "infinity" with an optional sign, and 0 otherwise.
static int infinity_word_sign(std::string_view text) {
    text = trim_spaces(text);
    const int sign = text.starts_with('-') ? -1 : 1;
    if (text.starts_with('-') || text.starts_with('+')) text = trim_spaces(text.substr(1));
    return equals_ignoring_case(text, "infinity") ? sign : 0;
}

Result<Interval> parse_interval(std::string_view text, std::int32_t typmod,
                                const FormatSettings& settings) {
    if (const int sign = infinity_word_sign(text)) return infinite_interval(sign);
    std::optional<Interval> interval =
        TRY(IntervalReader(text, typmod, settings.interval_style).read());
    if (!interval) interval = TRY(IsoIntervalReader(text).read());
    return fit_interval(*interval, typmod);
}

Result<Interval> add_intervals(const Interval& left, const Interval& right) {
    if (infinity_sign(left) || infinity_sign(right))
        return infinite_sum(infinity_sign(left), infinity_sign(right));
    Interval sum;
    if (__builtin_add_overflow(left.months, right.months, &sum.months) ||
        __builtin_add_overflow(left.days, right.days, &sum.days) ||
        __builtin_add_overflow(left.microseconds, right.microseconds, &sum.microseconds))
        return interval_out_of_range();
    return finite_result(sum);
}

}  // namespace aerolith

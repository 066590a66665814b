#pragma once

#include <optional>
#include <span>

#include "types/datetime/datetime_fields.h"
#include "types/datetime/datetime_text.h"
#include "types/datetime/zone.h"

namespace aerolith {

// Bit flags for the fields that the input has specified so far. Specifying a field twice is an error.
inline constexpr unsigned kYearPart = 1, kMonthPart = 2, kDayPart = 4, kHourPart = 8,
                          kMinutePart = 16, kSecondPart = 32, kFractionPart = 64, kZonePart = 128,
                          kDayOfYearPart = 256, kHalfPart = 512, kEraPart = 1024,
                          kWeekdayPart = 2048, kDaylightPart = 4096;
inline constexpr unsigned kDateParts = kYearPart | kMonthPart | kDayPart;
inline constexpr unsigned kTimeParts = kHourPart | kMinutePart | kSecondPart | kFractionPart;
inline constexpr std::int64_t kJulianOf2000 = 2451545;

/// Parses one date/time string by interpreting its fields according to PostgreSQL's rules.
class DateTimeReader {
  public:
    DateTimeReader(std::string_view text, std::string_view type_name,
                   const FormatSettings& settings)
        : text_(text),
          type_name_(type_name),
          settings_(settings),
          time_only_(type_name.starts_with("time") && !type_name.starts_with("timestamp")) {}

    Result<ParsedDateTime> read();

  private:
    Error syntax_error() const;
    Error overflow() const { return datetime_out_of_range(text_); }
    Error month_day_overflow() const;
    bool has(unsigned parts) const { return (seen_ & parts) == parts; }

    /// Parses the leading integer of `digits` and removes it from the string.
    Result<int> whole(std::string_view& digits) const;
    static int leading_number(std::string_view digits);
    /// Parses a fraction such as ".5" into `fraction_`, in microseconds. Fails if anything follows the digits.
    Status fraction(std::string_view text);
    Status read_field(const DateTimeField& field);
    Status everything(bool& what);
    Status date_or_zone(const DateTimeField& field);
    Status date_beside_time(const DateTimeField& field);
    /// Parses a time with a negative UTC offset in the form "hhmmss-zz".
    Status time_with_offset(std::string_view text, unsigned known);
    Status named_zone(std::string_view name);
    /// Parses a date whose components are separated by delimiters. One component may be a month name.
    Status read_date(std::string_view text);
    static constexpr std::size_t kMaxParts = 25;

    Status number(std::string_view text);
    Status time_number(std::string_view text);
    /// Interprets a number without a unit label. Its meaning depends on the fields already seen (`seen_parts`) and on
    /// whether the month was given by name (`text_month`).
    Status date_number(std::string_view text, bool text_month, unsigned seen_parts);
    Status set_year(int value, std::size_t digits);
    Status set_month(int value);
    Status set_day(int value);
    /// Parses a date or time without delimiters, such as "20040102" or "040506".
    Status read_undelimited(std::string_view text, unsigned seen_parts);
    /// Parses hh:mm[:ss[.fraction]].
    Status clock(std::string_view text);
    Status check_time() const;
    std::int64_t time_of_day() const;
    Status read_offset(char sign, std::string_view text);
    Error displacement_error() const;
    /// Parses a number that follows a unit label, as in "y2001m02d04" or "t040506".
    Status labelled(std::string_view text);
    Status julian_day(int value);
    Status julian_with_fraction(int value, std::string_view rest);
    Status read_word(std::string_view letters);
    bool is_abbreviation(std::string_view letters);
    Status month_name(int month);
    Status time_mark();
    /// Handles the special values now, today, tomorrow, yesterday, epoch, allballs and infinity.
    Status read_special_value(const DateTimeWord& word);
    void set_from_timestamp(std::int64_t local, bool with_time);
    void set_date(const CivilDate& date);
    void set_time_of_day(std::int64_t micros);
    Status check_date();
    Status apply_half_day();
    Result<ParsedDateTime> finish();
    Error out_of_range_date() const;
    enum class Half : std::uint8_t { kNone, kMorning, kAfternoon };

    std::string_view text_, type_name_;
    const FormatSettings& settings_;
    bool time_only_;
    std::span<const DateTimeField> fields_;
    std::size_t place_ = 0;
    /// Bit masks of kYearPart, kMonthPart and so on: those set by earlier input fields, and those set by the current
    /// one.
    unsigned seen_ = 0, current_flags_ = 0;
    std::optional<DateTimeUnit> label_;
    int year_ = 0, month_ = 0, day_ = 0, day_of_year_ = 0, hour_ = 0, minute_ = 0, second_ = 0;
    std::int64_t fraction_ = 0;
    bool short_year_ = false, text_month_ = false, julian_ = false, before_christ_ = false;
    bool infinity_ = false, minus_infinity_ = false;
    Half half_ = Half::kNone;
    std::int32_t daylight_ = 0;
    std::optional<std::int32_t> offset_;
    std::optional<Zone> zone_;
};

}  // namespace aerolith

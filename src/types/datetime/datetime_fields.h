#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string_view>

namespace aerolith {

inline bool is_digit(char c) {
    return c >= '0' && c <= '9';
}
inline bool is_letter(char c) {
    return (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
}

/// The lexical class of a field in date/time or interval input, before the field is interpreted.
enum class FieldKind : std::uint8_t {
    kNumber,   // "2004", "20040102", "04.5"
    kDate,     // digits or a word followed by - / or . as in "2004-01-02", "jan-8-99", "gmt+3"
    kTime,     // "04:05:06.7"
    kOffset,   // a sign and digits: "+02:30"
    kWord,     // "january"
    kSpecial,  // a sign and a word: "-infinity"
};

struct DateTimeField {
    FieldKind kind = FieldKind::kNumber;
    char sign = '\0';       // set for kOffset and kSpecial; whitespace after it is skipped
    std::string_view text;  // the field as written, without the sign
};

/// Splits date/time or interval input into fields. The fields point into the input string.
class DateTimeFields {
  public:
    /// Splits `text` into fields. Returns false if it contains an invalid character or more than 25 fields.
    bool split(std::string_view text);
    std::span<const DateTimeField> all() const { return {fields_.data(), count_}; }

  private:
    static constexpr std::size_t kMax = 25;
    std::array<DateTimeField, kMax> fields_;
    std::size_t count_ = 0;
};

enum class DateTimeWordKind : std::uint8_t {
    kNone,
    kIgnored,
    kMonth,
    kWeekday,
    kHalfDay,   // am, pm
    kEra,       // ad, bc
    kUnit,      // a unit label before a number; `value` is a DateTimeUnit
    kTimeMark,  // the "T" between date and time in ISO 8601
    kDaylight,  // the word "dst"
    kNow,
    kDay,  // today, tomorrow, yesterday; `value` is the offset in days
    kAllballs,
    kEpoch,
    kInfinity,
};
enum class DateTimeUnit : int {
    kJulian,
    kTime,
    kField,  ///< the labels in "y2001m02d04", which are errors, and not the names of time zones
};

struct DateTimeWord {
    std::string_view name;
    DateTimeWordKind kind = DateTimeWordKind::kNone;
    int value = 0;
};

/// Looks up one of PostgreSQL's date/time keywords, ignoring case and all but the first ten letters. Returns a word of
/// kind kNone if there is no match.
DateTimeWord find_datetime_word(std::string_view letters);
/// Returns true if the first ten characters of `letters` equal `name`, ignoring case. `name` must be in lower case.
bool same_datetime_word(std::string_view name, std::string_view letters);

}  // namespace aerolith

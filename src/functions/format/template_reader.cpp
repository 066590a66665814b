#include "functions/format/template_reader.h"

#include <charconv>

#include "functions/format/format.h"
#include "types/datetime/calendar.h"
#include "types/datetime/zone.h"
#include "types/text/utf8.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

Error bad_value(std::string_view text, std::string_view field, std::string_view detail) {
    return error(SqlState::kInvalidDatetimeFormat, "invalid value \"{}\" for \"{}\"", text, field)
        .detail(std::string(detail));
}

bool is_separator_char(char c) {
    return c > 0x20 && c < 0x7f && !std::isalnum(static_cast<unsigned char>(c));
}

class TemplateReader {
  public:
    TemplateReader(std::string_view text, const std::vector<TemplatePart>& parts,
                   AbbreviationSet set, bool strict)
        : rest_(text), parts_(parts), abbreviations_(set), strict_(strict), fixed_(strict) {}

    Result<TemplateDateTime> read() {
        std::size_t i = 0;
        for (; i < parts_.size() && !rest_.empty(); ++i) {
            const TemplatePart& part = parts_[i];
            fixed_ |= part.is_field && part.field == kFixed;
            if (part.is_field || i == 0) skip_spaces();
            if (!part.is_field) {
                TRY(character(part));
                continue;
            }
            TRY(check_convention(part.field));
            TRY(field(part, i));
            spare_ = 0;
            skip_spaces();
        }
        if (strict_) TRY(check_end(i));
        return moment_;
    }

  private:
    using enum TemplateField;

    void skip_spaces() {
        for (; !fixed_ && !rest_.empty() && is_space(rest_[0]); ++spare_) rest_.remove_prefix(1);
    }

    /// A separator in the template consumes any separator in the input. Another template character consumes any
    /// character, unless a space was already skipped in its place.
    Status character(const TemplatePart& part) {
        if (strict_) TRY(check_character(part));
        auto separates = [](char c) { return is_space(c) || is_separator_char(c); };
        const bool is_loose = !part.quoted && separates(part.text[0]);
        if (fixed_ || (is_loose ? separates(rest_[0]) : spare_ <= 0))
            skip_character();
        else
            --spare_;
        return {};
    }

    Status check_convention(TemplateField field) {
        constexpr TemplateField kIso[] = {kIsoDayOfYear, kIsoDayOfWeek, kIsoWeek, kIsoYear4,
                                          kIsoYear3,     kIsoYear2,     kIsoYear1};
        constexpr TemplateField kGregorian[] = {
            kDayOfYear, kDay,         kDayOfWeek, kMonth, kMonthName, kMonthShort, kRoman,
            kWeek,      kWeekOfMonth, kYearComma, kYear4, kYear3,     kYear2,      kYear1};
        moment_.iso |= std::ranges::count(kIso, field) > 0;
        is_gregorian_ |= std::ranges::count(kGregorian, field) > 0;
        if (!moment_.iso || !is_gregorian_) return {};
        return Error(SqlState::kInvalidDatetimeFormat, "invalid combination of date conventions")
            .hint("Do not mix Gregorian and ISO week date conventions in a formatting template.");
    }

    /// A field may be specified twice, but only with the same value.
    static Status agree(const TemplatePart& part, std::int64_t& field, std::int64_t value) {
        if (std::int64_t before = std::exchange(field, value); before == 0 || before == value)
            return {};
        return error(SqlState::kInvalidDatetimeFormat,
                     "conflicting values for \"{}\" field in formatting string", part.name)
            .detail("This value contradicts a previous setting for the same field type.");
    }

    void skip_ordinal(const TemplatePart& part) {
        for (int i = 0; i < 2 && part.ordinal && !rest_.empty(); ++i) skip_character();
    }

    Status check_character(const TemplatePart& part) const {
        if (rest_.starts_with(part.text)) return {};
        return error(SqlState::kInvalidDatetimeFormat, "unmatched format {} \"{}\"",
                     part.quoted ? "character" : "separator", part.text);
    }
    Status check_end(std::size_t parts_used) const {
        if (parts_used < parts_.size()) {
            return Error(SqlState::kInvalidDatetimeFormat,
                         "input string is too short for datetime format");
        }
        if (std::ranges::all_of(rest_, is_space)) return {};
        return Error(SqlState::kInvalidDatetimeFormat,
                     "trailing characters remain in input string after datetime format");
    }

    void skip_character() {
        rest_.remove_prefix(
            std::min(rest_.size(), std::max<std::size_t>(1, utf8_length(rest_[0]))));
    }

    /// Returns true if the number at part `i` may exceed its width, because what follows cannot be mistaken for more
    /// digits.
    bool open_ended(std::size_t i) const {
        if (parts_[i].fill || parts_[i].ordinal || i + 1 == parts_.size()) return true;
        const TemplatePart& next = parts_[i + 1];
        if (next.is_field) return !next.is_number;
        return !(next.text.size() == 1 && std::isdigit(static_cast<unsigned char>(next.text[0])));
    }

    /// Parses a number into `value` and returns the number of characters consumed.
    Result<int> number(const TemplatePart& part, std::size_t i, std::int64_t& value,
                       int width = 0) {
        if (width == 0) width = part.width;
        std::size_t spaces = 0;
        while (spaces < rest_.size() && is_space(rest_[spaces])) ++spaces;
        rest_.remove_prefix(spaces);
        std::string_view head =
            rest_.substr(0, open_ended(i) ? rest_.size() : static_cast<std::size_t>(width));
        if (!open_ended(i) && head.size() < static_cast<std::size_t>(width)) {
            return error(SqlState::kInvalidDatetimeFormat,
                         "source string too short for \"{}\" formatting field", part.name)
                .detail(fmt::format("Field requires {} characters, but only {} remain.", width,
                                    head.size()))
                .hint("If your source string is not fixed-width, try using the \"FM\" modifier.");
        }
        const char* begin = head.data() + (head.starts_with('+') && !head.starts_with("+-"));
        std::int32_t parsed = 0;
        auto [end, failure] = std::from_chars(begin, head.data() + head.size(), parsed);
        if (failure == std::errc::result_out_of_range) {
            return error(SqlState::kDatetimeFieldOverflow,
                         "value for \"{}\" in source string is out of range", part.name)
                .detail("Value must be in the range -2147483648 to 2147483647.");
        }
        if (failure != std::errc())
            return bad_value(rest_.substr(0, static_cast<std::size_t>(width)), part.name,
                             "Value must be an integer.");
        const auto used = static_cast<std::size_t>(end - head.data());
        if (!open_ended(i) && used < head.size()) {
            return bad_value(
                       head, part.name,
                       fmt::format("Field requires {} characters, but only {} could be parsed.",
                                   width, used))
                .hint("If your source string is not fixed-width, try using the \"FM\" modifier.");
        }
        TRY(agree(part, value, parsed));
        rest_.remove_prefix(used);
        skip_ordinal(part);
        return static_cast<int>(spaces + used);
    }

    Status whole(const TemplatePart& part, std::size_t i, std::int64_t& value, int width = 0) {
        TRY(number(part, i, value, width));
        return {};
    }

    /// Parses fractional digits and scales them to `places` decimal places.
    Status fraction(const TemplatePart& part, std::size_t i, int places, std::int64_t& value) {
        for (int digits = TRY(number(part, i, value)); digits < places; ++digits) value *= 10;
        moment_.micros = millis_ * 1000 + micros_;
        return {};
    }

    Status year(const TemplatePart& part, std::size_t i, int width) {
        int digits = TRY(number(part, i, moment_.year, width));
        if (width == 4) {
            moment_.year_digits = 4;
            return {};
        }
        moment_.year_digits = width;
        if (digits >= 4) return {};
        std::int64_t y = moment_.year;
        moment_.year += y < 0      ? 0
                        : y < 70   ? 2000
                        : y < 100  ? 1900
                        : y < 520  ? 2000
                        : y < 1000 ? 1000
                                   : 0;
        return {};
    }

    /// Consumes one of `words`, ignoring case, and returns its index.
    Result<std::size_t> word(const TemplatePart& part, std::span<const std::string_view> words,
                             std::size_t length) {
        for (std::size_t i = words.size(); i-- > 0;) {
            std::string_view known = words[i].substr(0, length ? length : words[i].size());
            if (rest_.size() < known.size()) continue;
            bool same =
                std::ranges::equal(known, rest_.substr(0, known.size()), [](char a, char b) {
                    return std::tolower(static_cast<unsigned char>(a)) ==
                           std::tolower(static_cast<unsigned char>(b));
                });
            if (!same) continue;
            rest_.remove_prefix(known.size());
            return i;
        }
        std::size_t end = 0;
        while (end < rest_.size() && !is_space(rest_[end])) ++end;
        return bad_value(rest_.substr(0, end), part.name,
                         "The given value did not match any of the allowed values for this field.");
    }

    Status zone_sign() {
        moment_.has_zone = true;
        if (!rest_.empty() && (rest_[0] == '+' || rest_[0] == '-' || rest_[0] == ' ')) {
            moment_.zone_negative = rest_[0] == '-';
            rest_.remove_prefix(1);
        } else {
            // A separator in the template may already have consumed the sign.
            moment_.zone_negative = spare_ > 0 && rest_.data()[-1] == '-';
        }
        return {};
    }

    Status zone_offset(const TemplatePart& part, std::size_t i) {
        TRY(zone_sign());
        TRY(whole(part, i, moment_.zone_hours, 2));
        if (!rest_.starts_with(':')) return {};
        rest_.remove_prefix(1);
        return whole(part, i, moment_.zone_minutes, 2);
    }

    /// Reads the longest abbreviation at the start of the remaining text.
    Status zone_abbreviation(const TemplatePart& part) {
        constexpr std::size_t kMaxLength = 10;
        std::string word = with_ascii_lower(rest_.substr(0, kMaxLength));
        for (; !word.empty(); word.pop_back()) {
            if (abbreviated_zone(word, abbreviations_))
                return not_supported("a time zone abbreviation whose offset has changed, with TZ");
            const std::optional<std::int32_t> seconds = abbreviation_offset(word, abbreviations_);
            if (!seconds) continue;
            rest_.remove_prefix(word.size());
            moment_.has_zone = true;
            moment_.zone_negative = *seconds < 0;
            moment_.zone_hours = std::abs(*seconds) / 3600;
            moment_.zone_minutes = std::abs(*seconds) / 60 % 60;
            return {};
        }
        return error(SqlState::kInvalidDatetimeFormat, "invalid value \"{}\" for \"{}\"", rest_,
                     part.name)
            .detail("Time zone abbreviation is not recognized.");
    }

    Status name(const TemplatePart& part, std::span<const std::string_view> names,
                std::size_t length, std::int64_t& field) {
        return agree(part, field, static_cast<std::int64_t>(TRY(word(part, names, length))) + 1);
    }

    Status either(const TemplatePart& part, std::span<const std::string_view, 2> words,
                  bool& is_second) {
        std::int64_t before = is_second;
        is_second = TRY(word(part, words, 0)) == 1;
        return agree(part, before, is_second);
    }

    Status field(const TemplatePart& part, std::size_t i) {
        static constexpr std::string_view kMeridians[] = {"AM", "PM"},
                                          kDottedMeridians[] = {"A.M.", "P.M."};
        static constexpr std::string_view kEras[] = {"AD", "BC"}, kDottedEras[] = {"A.D.", "B.C."};
        switch (part.field) {
            case kMeridian:
            case kMeridianDots:
                moment_.twelve_hours = true;
                return either(part, part.field == kMeridian ? kMeridians : kDottedMeridians,
                              moment_.afternoon);
            case kEra:
            case kEraDots:
                return either(part, part.field == kEra ? kEras : kDottedEras, moment_.bc);
            case kHour12:
                moment_.twelve_hours = true;
                return whole(part, i, moment_.hour);
            case kHour24:
                return whole(part, i, moment_.hour);
            case kMinute:
                return whole(part, i, moment_.minute);
            case kSecond:
                return whole(part, i, moment_.second);
            case kMillisecond:
                return fraction(part, i, 3, millis_);
            case kFraction:
                moment_.precision = part.width;
                [[fallthrough]];
            case kMicrosecond:
                return fraction(part, i, 6, micros_);
            case kSecondsOfDay:
                return whole(part, i, moment_.seconds_of_day);
            case kZoneHours:
                TRY(zone_sign());
                return whole(part, i, moment_.zone_hours, 2);
            case kZoneMinutes:
                moment_.has_zone = true;
                return whole(part, i, moment_.zone_minutes, 2);
            case kZone:
                if (!rest_.empty() && std::isalpha(static_cast<unsigned char>(rest_[0])))
                    return zone_abbreviation(part);
                [[fallthrough]];
            case kOffset:
                return zone_offset(part, i);
            case kMonthName:
                return name(part, month_names(), 0, moment_.month);
            case kMonthShort:
                return name(part, month_names(), 3, moment_.month);
            case kMonth:
                return whole(part, i, moment_.month);
            case kDayName:
                return name(part, day_names(), 0, moment_.weekday);
            case kDayShort:
                return name(part, day_names(), 3, moment_.weekday);
            case kDayOfYear:
            case kIsoDayOfYear:
                return whole(part, i, moment_.day_of_year);
            case kDay:
                return whole(part, i, moment_.day);
            case kDayOfWeek:
                return whole(part, i, moment_.weekday);
            case kIsoDayOfWeek:
                TRY(whole(part, i, moment_.weekday));
                if (++moment_.weekday > 7) moment_.weekday = 1;
                return {};
            case kWeek:
            case kIsoWeek:
                return whole(part, i, moment_.week);
            case kWeekOfMonth:
                return whole(part, i, moment_.week_of_month);
            case kQuarter: {
                std::int64_t ignored = 0;
                return whole(part, i, ignored);
            }
            case kCentury:
                return whole(part, i, moment_.century);
            case kYearComma:
                return year_with_comma(part);
            case kYear4:
            case kIsoYear4:
                return year(part, i, 4);
            case kYear3:
            case kIsoYear3:
                return year(part, i, 3);
            case kYear2:
            case kIsoYear2:
                return year(part, i, 2);
            case kYear1:
            case kIsoYear1:
                return year(part, i, 1);
            case kRoman:
                return name(part, roman_months(), 0, moment_.month);
            case kJulian:
                return whole(part, i, moment_.julian);
            case kFixed:
                break;
        }
        return {};
    }

    Status year_with_comma(const TemplatePart& part) {
        int thousands = 0, units = 0, used = 0;
        std::string head(rest_.substr(0, 16));
        // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): wraps as in PostgreSQL
        if (std::sscanf(head.c_str(), "%d,%03d%n", &thousands, &units, &used) < 2)
            return Error(SqlState::kInvalidDatetimeFormat, "invalid input string for \"Y,YYY\"");
        TRY(agree(part, moment_.year, std::int64_t{thousands} * 1000 + units));
        moment_.year_digits = 4;
        rest_.remove_prefix(static_cast<std::size_t>(used));
        skip_ordinal(part);
        return {};
    }

    std::string_view rest_;
    const std::vector<TemplatePart>& parts_;
    const AbbreviationSet abbreviations_;
    bool strict_;
    bool fixed_;  // FX: no spaces are skipped
    // Input characters skipped since the last field, minus the template characters they stand for.
    int spare_ = 0;
    bool is_gregorian_ = false;
    std::int64_t millis_ = 0, micros_ = 0;
    TemplateDateTime moment_;
};

}  // namespace

Result<TemplateDateTime> read_by_template(std::string_view text,
                                          const std::vector<TemplatePart>& parts,
                                          AbbreviationSet set, bool strict) {
    return TemplateReader(text, parts, set, strict).read();
}

}  // namespace aerolith

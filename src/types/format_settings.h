#pragma once

#include <cstdint>
#include <string>

namespace date {
// NOLINTNEXTLINE(readability-identifier-naming): a class of the date library
class time_zone;
}  // namespace date

namespace aerolith {

enum class DateStyle : std::uint8_t { kIso, kSql, kPostgres, kGerman };
enum class DateOrder : std::uint8_t { kMdy, kDmy, kYmd };
enum class IntervalStyle : std::uint8_t { kPostgres, kPostgresVerbose, kSqlStandard, kIso8601 };
enum class ByteaOutput : std::uint8_t { kHex, kEscape };
/// The values of timezone_abbreviations.
enum class AbbreviationSet : std::uint8_t { kDefault, kAustralia, kIndia };

/// The session settings that affect the text input and output of values, and the meaning of 'now' in input.
struct FormatSettings {
    DateStyle date_style = DateStyle::kIso;
    DateOrder date_order = DateOrder::kMdy;
    IntervalStyle interval_style = IntervalStyle::kPostgres;
    ByteaOutput bytea_output = ByteaOutput::kHex;
    int extra_float_digits = 1;
    bool array_nulls = true;  // array_nulls: an unquoted NULL in array input is a null element
    bool quotes_all_names = false;   // quote_all_identifiers: applies to generated SQL
    bool xml_is_document = false;    // xmloption: xml input must be a document
    bool xml_binary_is_hex = false;  // xmlbinary: bytea is mapped to XML as hex instead of base64
    AbbreviationSet abbreviations = AbbreviationSet::kDefault;
    char currency_symbol = ' ';  // lc_monetary: the output of to_char's pattern L
    std::string time_zone_name = "UTC";
    /// The session time zone, or nullptr for a fixed offset of `fixed_offset_seconds` east of UTC.
    const date::time_zone* time_zone = nullptr;
    std::int32_t fixed_offset_seconds = 0;
    /// Transaction start time in microseconds since 2000-01-01 UTC. Used for the inputs 'now' and 'today'.
    std::int64_t now = 0;
};

}  // namespace aerolith

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace aerolith {

/// Fast paths for the ISO 8601 formats that most clients send. They return nullopt for any other input, valid or not,
/// which must then go through the general parser.

/// Parses a date like "2024-02-29" and returns days since 2000-01-01.
std::optional<std::int64_t> read_iso_date(std::string_view text);
/// Parses a timestamp like "2024-02-29 23:59:58", with up to six fractional digits, and returns microseconds since
/// 2000-01-01.
std::optional<std::int64_t> read_iso_timestamp(std::string_view text);

}  // namespace aerolith

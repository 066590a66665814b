#include "session/system_time.h"

#include <algorithm>

#include "common/number_spelling.h"
#include "runtime/clock.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

/// Converts a time to an MVCC timestamp, clamping it to the representable range.
Timestamp moment_at(__int128 unix_micros) {
    constexpr __int128 kLast = (__int128{1} << (63 - Timestamp::kCounterBits)) * 1000;
    return Timestamp::end_of_millisecond(
        static_cast<std::int64_t>(std::clamp<__int128>(unix_micros, 0, kLast)));
}

}  // namespace

Result<Timestamp> parse_system_time(std::string_view text, const FormatSettings& format) {
    constexpr __int128 kDay = 86'400'000'000;
    if (const auto given = exact_number<std::uint64_t>(text)) return Timestamp{*given};
    std::string bytes;
    if (!text.starts_with('-') || text == "-infinity") {
        const Datum datum = TRY(type_info(type_oid::kTimestamptz).parse(text, -1, format, bytes));
        return moment_at(datum.as<std::int64_t>() + __int128{kUnixMicrosAt2000});
    }
    const Datum datum = TRY(type_info(type_oid::kInterval).parse(text, -1, format, bytes));
    const Interval interval = datum.as<Interval>();
    const __int128 micros = interval.microseconds + (interval.days + 30LL * interval.months) * kDay;
    if (micros > 0)
        return Error(SqlState::kInvalidParameterValue,
                     "AS OF SYSTEM TIME must not be in the future");
    return moment_at(system_clock().wall_micros() + micros);
}

}  // namespace aerolith

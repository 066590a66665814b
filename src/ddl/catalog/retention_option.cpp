#include "ddl/catalog/retention_option.h"

#include "types/format_settings.h"
#include "types/type_info.h"

namespace aerolith {

Result<std::chrono::milliseconds> parse_retention(std::string_view text) {
    constexpr __int128 kDay = 86'400'000, kMax = 3660 * kDay;
    if (text.empty()) return std::chrono::milliseconds();
    std::string bytes;
    const Result<Datum> datum = type_info(type_oid::kInterval).parse(text, -1, {}, bytes);
    if (datum.ok()) {
        const auto interval = datum->as<Interval>();
        const __int128 millis =
            interval.microseconds / 1000 + (interval.days + 30LL * interval.months) * kDay;
        if (millis > 0 && millis <= kMax)
            return std::chrono::milliseconds(static_cast<std::int64_t>(millis));
    }
    return error(SqlState::kInvalidParameterValue, "invalid value for option \"retention\": {}",
                 text)
        .detail("Valid values are intervals of up to ten years, such as \"36h\" or \"7 days\".");
}

}  // namespace aerolith

#pragma once

#include "types/datetime/zone.h"
#include "types/datum.h"

namespace aerolith {

/// Adds an interval to a timestamptz: months and days in the local time of `zone`, then the time field as elapsed time.
/// Fails with 22008 on overflow.
Result<std::int64_t> add_interval_in_zone(std::int64_t timestamp, Interval interval,
                                          const Zone& zone);

/// Like find_zone(), but fails with 22023 for an unknown name.
inline Result<Zone> named_zone(std::string_view name, const FormatSettings& format) {
    auto zone = find_zone(name, format.abbreviations);
    if (!zone) return unknown_zone(name);
    return std::move(*zone);
}

}  // namespace aerolith

#pragma once

#include "storage/timestamp.h"
#include "types/type_info.h"

namespace aerolith {

/// Parses the point in time of AS OF SYSTEM TIME or RESTORE: a timestamp ('2026-01-01 12:00'), a negative interval from
/// now ('-10s'), or a raw MVCC timestamp in decimal.
Result<Timestamp> parse_system_time(std::string_view text, const FormatSettings& format);

}  // namespace aerolith

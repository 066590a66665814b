#pragma once

#include "storage/timestamp.h"
#include "types/type_info.h"

namespace aerolith {

/// '2026-01-01 12:00', '-10s', or a decimal timestamp of the store: a moment as AS OF SYSTEM TIME
/// and RESTORE name it.
Result<Timestamp> parse_system_time(std::string_view text, const FormatSettings& format);

}  // namespace aerolith

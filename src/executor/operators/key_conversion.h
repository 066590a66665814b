#pragma once

#include "types/format_settings.h"
#include "types/value.h"

/// Converts the bounds of an index scan to the type of the key column.
namespace aerolith {

struct ConvertedBound {
    Datum datum;
    int beyond = 0;  ///< -1 or 1 if the bound is below or above every value of the key's type
};

/// Converts an integer of another width exactly. Other values need no conversion.
ConvertedBound convert_key(Oid key_type, Oid type, Datum datum);

/// The same for the lower (`is_low`) or upper end of a range. Between date, timestamp and timestamptz
/// the result is an inclusive bound that admits every key that compares as the value requires, in
/// the session's time zone. Near a change of the zone's offset it admits further keys.
ConvertedBound convert_range_end(Oid key_type, const Value& value, bool is_low,
                                 const FormatSettings& format);

}  // namespace aerolith

#pragma once

#include "types/format_settings.h"
#include "types/value.h"

// Converts the bounds of an index scan to the type of the key column.
namespace aerolith {

struct ConvertedBound {
    Datum datum;
    int beyond = 0;  ///< -1 or 1 if the bound is below or above every value of the key's type
};

/// Converts `datum` of `type` to the index key's type `key_type`. An integer of another width is converted exactly.
/// Other values need no conversion.
ConvertedBound convert_key(Oid key_type, Oid type, Datum datum);

/// Like convert_key(), for the lower (`is_low`) or upper end of a range. Between date, timestamp and timestamptz, the
/// result is an inclusive bound that covers every key satisfying the comparison in the session's time zone. Near a
/// change of the zone's UTC offset it may cover additional keys.
ConvertedBound convert_range_end(Oid key_type, const Value& value, bool is_low,
                                 const FormatSettings& format);

}  // namespace aerolith

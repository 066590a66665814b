#pragma once

#include <boost/container/small_vector.hpp>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"
#include "types/format_settings.h"
#include "types/json/jsonb.h"
#include "types/type.h"

namespace aerolith {

/// A date/time value that a path method such as .datetime() has parsed from a string.
struct PathDateTime {
    Oid type = kInvalidOid;
    // Days for a date, otherwise microseconds: local time for timetz, UTC for timestamptz.
    std::int64_t value = 0;
    std::int32_t zone = 0;  // seconds east of UTC, for timetz and timestamptz
};

/// An item of a path's result sequence: a non-owning view of a jsonb value, or a date/time value.
struct PathItem {
    std::string_view bytes;
    PathDateTime moment;

    PathItem(JsonbView value) : bytes(value.bytes()) {}
    PathItem(const PathDateTime& moment) : moment(moment) {}

    bool is_datetime() const { return moment.type != kInvalidOid; }
    JsonbView json() const { return JsonbView(bytes); }
    bool is(JsonKind kind) const { return !is_datetime() && json().kind() == kind; }
};

using PathSequence = boost::container::small_vector<PathItem, 2>;

/// A named value that a path can reference as $name.
struct PathVariable {
    std::string_view name;
    PathItem item;
};

/// Returns the result of .type() for `item`, such as "number" or "timestamp without time zone".
std::string_view path_type_name(const PathItem& item);
/// Appends `item` as jsonb. A date/time becomes an ISO 8601 string.
void append_item(const PathItem& item, std::string& out);
std::string path_datetime_text(const PathDateTime& moment);
/// Appends `items` as a jsonb array.
void append_items(const PathSequence& items, std::string& out);

/// Returns the pg_type name of a date/time type.
std::string_view datetime_type_name(Oid type);

// In the functions below, `zones` provides the session's time zone for converting a value without a time zone to one
// with it. If `zones` is null, such a conversion fails with 0A000.

/// Converts a date or timestamp to timestamptz, or a time to timetz. `type` is the target type.
Result<PathDateTime> zoned(const PathDateTime& moment, Oid type, const FormatSettings* zones);
/// Compares two date/time values, returning <0, 0 or >0, or nullopt if only one of them is a time of day.
Result<std::optional<int>> compare_path_datetimes(const PathDateTime& left,
                                                  const PathDateTime& right,
                                                  const FormatSettings* zones);

}  // namespace aerolith

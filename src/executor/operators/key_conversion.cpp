#include "executor/operators/key_conversion.h"

#include "planner/logical/comparisons.h"
#include "types/datetime/calendar.h"
#include "types/datetime/zone.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

template <class T>
ConvertedBound integer_key(std::int64_t value) {
    if (std::in_range<T>(value)) return {Datum::of(static_cast<T>(value))};
    return {{}, value < 0 ? -1 : 1};
}

/// Returns the least or the greatest offset from UTC, in microseconds, within two days of `near`.
std::int64_t extreme_offset(const Zone& zone, std::int64_t near, bool is_greatest) {
    constexpr std::int64_t kDays = 2, kMargin = (kDays + 1) * kMicrosPerDay;
    near = std::clamp(near, kTimestampFirst + kMargin, kTimestampEnd - kMargin);
    std::int32_t extreme = zone.offset_at(near);
    for (std::int64_t day = -kDays; day <= kDays; ++day) {
        const std::int32_t offset = zone.offset_at(near + day * kMicrosPerDay);
        extreme = is_greatest ? std::max(extreme, offset) : std::min(extreme, offset);
    }
    return extreme * kMicrosPerSecond;
}

/// A finite date after the last timestamp becomes the end of the timestamps.
std::int64_t micros_of(Oid type, Datum datum) {
    if (type != type_oid::kDate) return datum.as<std::int64_t>();
    const auto days = datum.as<std::int32_t>();
    if (days == kDateInfinity) return kTimestampInfinity;
    if (days == kDateMinusInfinity) return kTimestampMinusInfinity;
    return std::min<std::int64_t>(days, kTimestampEnd / kMicrosPerDay + 1) * kMicrosPerDay;
}

}  // namespace

ConvertedBound convert_key(Oid key_type, Oid type, Datum datum) {
    if (key_type == type) return {datum};
    key_type = base_type({key_type}).oid;
    type = base_type({type}).oid;
    if (!is_integer_type(key_type)) return {datum};
    const std::int64_t value = type == type_oid::kInt2   ? datum.as<std::int16_t>()
                               : type == type_oid::kInt4 ? datum.as<std::int32_t>()
                                                         : datum.as<std::int64_t>();
    return key_type == type_oid::kInt2   ? integer_key<std::int16_t>(value)
           : key_type == type_oid::kInt4 ? integer_key<std::int32_t>(value)
                                         : integer_key<std::int64_t>(value);
}

ConvertedBound convert_range_end(Oid key_type, const Value& value, bool is_low,
                                 const FormatSettings& format) {
    const Oid key = base_type({key_type}).oid, type = base_type(value.type()).oid;
    if (key == type || !is_datetime_type(key)) return convert_key(key, type, value.datum());
    std::int64_t micros = micros_of(type, value.datum());
    if (!is_infinite_timestamp(micros)) {
        if (key == type_oid::kTimestamptz)
            micros -= extreme_offset(session_zone(format), micros, is_low);
        else if (type == type_oid::kTimestamptz)
            micros += extreme_offset(session_zone(format), micros, !is_low);
    }
    if (key != type_oid::kDate) return {Datum::of(micros)};
    if (is_infinite_timestamp(micros))
        return {Datum::of(micros > 0 ? kDateInfinity : kDateMinusInfinity)};
    return {Datum::of(static_cast<std::int32_t>(floor_div(micros, kMicrosPerDay)))};
}

}  // namespace aerolith

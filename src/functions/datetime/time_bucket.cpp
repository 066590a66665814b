#include "functions/datetime/time_bucket.h"

#include "functions/datetime/zone_arithmetic.h"
#include "types/datetime/calendar.h"

namespace aerolith {
namespace {

Error bucket_out_of_range() {
    return Error(SqlState::kDatetimeFieldOverflow, "timestamp out of range");
}

std::int64_t month_number(std::int64_t timestamp) {
    const CivilDate date = split_timestamp(timestamp).date;
    return date.year * 12 + date.month - 1;
}

Result<std::int64_t> shifted_by(std::int64_t timestamp, Interval offset, int sign) {
    if (offset == Interval{}) return timestamp;
    if (offset.microseconds == INT64_MIN || offset.days == INT32_MIN || offset.months == INT32_MIN)
        return bucket_out_of_range();
    return add_interval_in_zone(
        timestamp, {sign * offset.microseconds, sign * offset.days, sign * offset.months}, Zone());
}

}  // namespace

Result<TimeBuckets> TimeBuckets::of_integer(std::int64_t width, std::int64_t offset) {
    if (width <= 0) return Error(SqlState::kInvalidParameterValue, "period must be greater than 0");
    TimeBuckets buckets;
    buckets.is_integer_ = true;
    buckets.width_ = width;
    buckets.origin_ = offset;
    return buckets;
}

Result<TimeBuckets> TimeBuckets::of_interval(Interval width, std::optional<std::int64_t> origin,
                                             std::optional<Zone> zone, Interval offset) {
    constexpr std::int64_t kFirstMonday = 2 * kMicrosPerDay;
    if (width.months != 0 && (width.days != 0 || width.microseconds != 0))
        return Error(SqlState::kFeatureNotSupported,
                     "month intervals cannot have day or time component");
    const __int128 micros = __int128{width.days} * kMicrosPerDay + width.microseconds;
    if (micros > INT64_MAX || (origin && is_infinite_timestamp(*origin)))
        return bucket_out_of_range();
    if (origin && zone) origin = zone->to_local(*origin);
    TimeBuckets buckets =
        TRY(width.months != 0 ? of_integer(width.months, month_number(origin.value_or(0)))
                              : of_integer(static_cast<std::int64_t>(std::max<__int128>(micros, 0)),
                                           origin.value_or(kFirstMonday)));
    buckets.is_integer_ = false;
    buckets.has_months_ = width.months != 0;
    buckets.zone_ = std::move(zone);
    buckets.offset_ = offset;
    return buckets;
}

__int128 TimeBuckets::local_start(std::int64_t local, int later) const {
    const std::int64_t unit = has_months_ ? month_number(local) : local;
    // 64-bit remainders, because a 128-bit division is slow.
    const auto modulo = [this](std::int64_t value) {
        const std::int64_t rest = value % width_;
        return rest < 0 ? rest + width_ : rest;
    };
    const std::int64_t into = modulo(unit) - modulo(origin_);
    const __int128 start = __int128{unit} - into + __int128{later - (into < 0)} * width_;
    if (!has_months_) return start;
    const auto months = static_cast<std::int64_t>(start), year = floor_div(months, 12);
    return __int128{days_from_civil(year, static_cast<int>(months - year * 12) + 1, 1)} *
           kMicrosPerDay;
}

Result<std::int64_t> TimeBuckets::start_of(std::int64_t time) const {
    if (is_integer_) {
        const __int128 start = local_start(time, 0);
        if (start < INT64_MIN) return bucket_out_of_range();
        return static_cast<std::int64_t>(start);
    }
    if (is_infinite_timestamp(time)) return time;
    const __int128 start =
        local_start(TRY(shifted_by(zone_ ? zone_->to_local(time) : time, offset_, -1)), 0);
    if (start < kTimestampFirst) return bucket_out_of_range();
    const std::int64_t local = TRY(shifted_by(static_cast<std::int64_t>(start), offset_, 1));
    return zone_ ? zone_->to_utc(local) : local;
}

std::int64_t TimeBuckets::next(std::int64_t start) const {
    if (!is_integer_ && is_infinite_timestamp(start)) return INT64_MAX;
    // A local time that daylight saving skips can map to the same instant as another one.
    for (int later = 1;; ++later) {
        const __int128 local = local_start(zone_ ? zone_->to_local(start) : start, later);
        if (local >= (is_integer_ ? INT64_MAX : kTimestampEnd)) return INT64_MAX;
        const auto wide = static_cast<std::int64_t>(local),
                   time = zone_ ? zone_->to_utc(wide) : wide;
        if (time > start) return time;
    }
}

}  // namespace aerolith

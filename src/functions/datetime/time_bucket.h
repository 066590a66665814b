#pragma once

#include "common/result.h"
#include "types/datetime/zone.h"
#include "types/datum.h"

namespace aerolith {

/// Divides a time axis into buckets of equal width, as TimescaleDB's time_bucket() does. Times are microseconds since
/// 2000-01-01, or plain integers. Methods fail with 22008 if the result is out of range.
class TimeBuckets {
  public:
    /// Buckets of timestamps. Those of months begin on the first of a month, whatever the day of `origin` is. With a `zone`,
    /// times are in UTC and buckets follow its local time. Fails with 22023 for an invalid width.
    static Result<TimeBuckets> of_interval(Interval width, std::optional<std::int64_t> origin = {},
                                           std::optional<Zone> zone = {}, Interval offset = {});
    static Result<TimeBuckets> of_integer(std::int64_t width, std::int64_t offset = 0);

    /// Returns the start of the bucket that contains `time`. An infinite timestamp is its own bucket.
    Result<std::int64_t> start_of(std::int64_t time) const;
    /// Returns the start of the first bucket after `start`, or INT64_MAX if there is none.
    std::int64_t next(std::int64_t start) const;

  private:
    __int128 local_start(std::int64_t local, int later) const;

    bool is_integer_ = false;
    std::int64_t width_ = 0, origin_ = 0;  // in months if has_months_
    bool has_months_ = false;
    std::optional<Zone> zone_;
    Interval offset_{};
};

}  // namespace aerolith

#pragma once

#include <algorithm>
#include <chrono>

#include "runtime/clock.h"
#include "storage/timestamp.h"

namespace aerolith {

/// Returns the timestamp that is about `duration` after `timestamp`.
inline Timestamp timestamp_after(Timestamp timestamp, std::chrono::microseconds duration) {
    return Timestamp::start_of_millisecond(
        std::max<std::int64_t>(timestamp.wall_micros() + duration.count(), 0));
}

/// Generates strictly increasing commit timestamps close to the wall clock. Not thread-safe: used under the commit
/// mutex.
///
/// The oracle persists nothing, yet timestamps never go backwards after a restart: a timestamp is exposed only through
/// a log entry that carries it, either a commit or a TimestampAdvance.
class TimestampOracle {
  public:
    TimestampOracle(Clock& clock, Timestamp recovered) : clock_(clock), last_(recovered) {}

    Timestamp next();
    /// Ensures that every later next() returns a value above `timestamp`.
    void advance_to(Timestamp timestamp) {
        if (timestamp > last_) last_ = timestamp;
    }
    Timestamp last() const { return last_; }

  private:
    Clock& clock_;
    Timestamp last_;
};

}  // namespace aerolith

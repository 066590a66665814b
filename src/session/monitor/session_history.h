#pragma once

#include <deque>
#include <mutex>
#include <span>
#include <vector>

#include "common/oid.h"
#include "common/wait_event.h"

namespace aerolith {

/// A session that ran a statement at one moment, as nodes tell it each other.
struct SessionSample {
    std::int64_t time = 0;  ///< microseconds of Unix
    std::int32_t process_id = 0;
    Oid database = kInvalidOid, role = kInvalidOid;
    WaitEvent wait_event = WaitEvent::kNone;
    std::uint64_t fingerprint = 0;  ///< of the statement; 0: it is being parsed

    template <class Archive>
    void fields(Archive& archive) {
        archive(time, process_id, database, role, wait_event, fingerprint);
    }
};

/// The samples of the last hour, or as many of the last as 8 MB hold. Thread-safe.
class SessionHistory {
  public:
    void add(std::span<const SessionSample> samples, std::int64_t now) {
        constexpr std::int64_t kKeptMicros = 3600 * 1'000'000LL;
        constexpr std::size_t kMostSamples = 250'000;
        const std::lock_guard lock(mutex_);
        samples_.insert(samples_.end(), samples.begin(), samples.end());
        while (!samples_.empty() &&
               (samples_.size() > kMostSamples || samples_.front().time < now - kKeptMicros))
            samples_.pop_front();
    }
    /// The oldest first.
    std::vector<SessionSample> read() const {
        const std::lock_guard lock(mutex_);
        return {samples_.begin(), samples_.end()};
    }

  private:
    mutable std::mutex mutex_;
    std::deque<SessionSample> samples_;
};

}  // namespace aerolith

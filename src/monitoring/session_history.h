#pragma once

#include <deque>
#include <mutex>
#include <span>
#include <vector>

#include "common/oid.h"
#include "common/wait_event.h"

namespace aerolith {

/// One sample of a session that was executing a statement, in the form that nodes exchange.
struct SessionSample {
    std::int64_t time = 0;  ///< microseconds since the Unix epoch
    std::int32_t process_id = 0;
    Oid database = kInvalidOid, role = kInvalidOid;
    WaitEvent wait_event = WaitEvent::kNone;
    std::uint64_t fingerprint = 0;  ///< fingerprint of the running statement; 0 during parsing

    template <class Archive>
    void fields(Archive& archive) {
        archive(time, process_id, database, role, wait_event, fingerprint);
    }
};

/// The active session history: the samples of the last hour, limited to the newest 250,000 (about 8 MB). Thread-safe.
class SessionHistory {
  public:
    void add(std::span<const SessionSample> samples, std::int64_t now) {
        constexpr std::int64_t kKeptMicros = 3600 * 1'000'000LL;
        constexpr std::size_t kMaxSamples = 250'000;
        const std::lock_guard lock(mutex_);
        samples_.insert(samples_.end(), samples.begin(), samples.end());
        while (!samples_.empty() &&
               (samples_.size() > kMaxSamples || samples_.front().time < now - kKeptMicros))
            samples_.pop_front();
    }
    /// Returns all samples, oldest first.
    std::vector<SessionSample> read() const {
        const std::lock_guard lock(mutex_);
        return {samples_.begin(), samples_.end()};
    }

  private:
    mutable std::mutex mutex_;
    std::deque<SessionSample> samples_;
};

}  // namespace aerolith

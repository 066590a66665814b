#pragma once

#include "storage/log/log_store.h"

namespace aerolith {

/// Decides when to flush the store's memtables, so that log replay after a crash stays short and old log segments can
/// be recycled.
class FlushSchedule {
  public:
    struct Limits {
        std::size_t flush_after_log_bytes;
        std::size_t log_segment_bytes;
        /// The bytes of log that are retained for cluster nodes that lag behind.
        std::size_t kept_log_bytes = 0;
    };

    explicit FlushSchedule(Limits limits) : limits_(limits) {}

    /// Returns whether a flush is due, because the log has grown enough since the last one or has too many segments.
    bool is_due(const LogStatistics& log) const {
        const std::uint64_t grown = log.appended_bytes - flushed_at_;
        const std::uint64_t max_segments =
            (limits_.flush_after_log_bytes + limits_.kept_log_bytes) / limits_.log_segment_bytes +
            2;
        // A flush cannot free segments that are still needed, so do not repeat it until the log has grown by a segment.
        const std::uint64_t worth_it = flushed_at_ == 0 ? 1 : limits_.log_segment_bytes;
        return grown >= limits_.flush_after_log_bytes ||
               (log.segments > max_segments && grown >= worth_it);
    }
    /// Records a completed flush. `appended` is LogStatistics::appended_bytes from before the flush.
    void flushed(std::uint64_t appended) { flushed_at_ = appended; }

  private:
    const Limits limits_;
    std::uint64_t flushed_at_ = 0;
};

}  // namespace aerolith

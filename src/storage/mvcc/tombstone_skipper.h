#pragma once

#include "storage/mvcc/deleted_ranges.h"

namespace aerolith {

/// Seeks a scan's iterator past the tombstones recorded in DeletedRanges, and records there any long runs of tombstones
/// that the scan had to step over.
class TombstoneSkipper {
  public:
    /// `span` must outlive the skipper, and must not change after start().
    TombstoneSkipper(DeletedRanges& ranges, const KeySpan& span, Direction direction, Timestamp at)
        : ranges_(ranges), span_(span), direction_(direction), at_(at) {}
    ~TombstoneSkipper() {
        if (total_ > 0) ranges_.count_tombstones(total_);
    }
    TombstoneSkipper(const TombstoneSkipper&) = delete;

    /// Positions the iterator at the start of the scan.
    void start(StoreIterator& rows);
    /// Advances the iterator from a key that is deleted at the scan's timestamp. Fails with the cancellation error if
    /// the running statement is cancelled during a long run.
    Status skip(StoreIterator& rows);
    /// Ends the current run of tombstones. Must be called when the iterator reaches any other key, or its end.
    Status end_run() {
        starts_at_edge_ = false;
        return tombstones_ == 0 ? Status() : record_run();
    }

  private:
    /// The shortest run of tombstones that is worth recording: a seek costs about as much as this many iterator steps.
    static constexpr std::size_t kMinRun = 16;
    /// A run of tombstones is recorded when it reaches this length. Recording reads the run again, so it should still
    /// be in the processor's cache.
    static constexpr std::size_t kMaxRun = 4096;

    bool is_forward() const { return direction_ == Direction::kForward; }
    void seek_to_edge(StoreIterator& rows);
    Status record_run();
    Status record_up_to(const std::string& far_edge);

    DeletedRanges& ranges_;
    const KeySpan& span_;
    const Direction direction_;
    const Timestamp at_;
    // The current run of tombstones is [edge_, reached_) in a forward scan and [reached_, edge_) in a reverse scan.
    std::string edge_, reached_;
    std::size_t tombstones_ = 0, total_ = 0;  // tombstones in the current run; in the whole scan
    bool starts_at_edge_ = false;  // no row between edge_ and the iterator
    bool follows_range_ = false;              // edge_ is the end of a known range
};

}  // namespace aerolith

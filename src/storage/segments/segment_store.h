#pragma once

#include <functional>
#include <list>
#include <map>

#include "runtime/clock.h"
#include "storage/segments/segment_batch.h"
#include "storage/segments/segment_file.h"
#include "storage/segments/segment_job.h"

namespace aerolith {

/// The leading subrange of a scanned span: either the subrange within one columnar segment, or the gap up to the next
/// segment.
struct SegmentPiece {
    KeySpan span;
    std::optional<SegmentCursor> cursor;  // nullopt: read `span` from the row store
};

/// A node's columnar segments: copies of some of its rows that are faster to scan (docs/guides/analytics.md). They are
/// a cache, and any segment may be dropped at any time. Thread-safe.
///
/// A segment and its delta always match the row store. A build registers itself before it reads the store, and a writer
/// calls note() after it writes to the store, so any write that the build misses reaches its delta.
class SegmentStore {
  public:
    explicit SegmentStore(OrderedStore& rows) : rows_(rows) {}
    /// Configures the store. `wake` is called when build_next() has work. Must be called before any scan.
    void enable(SegmentOptions options, Clock& clock, std::function<void()> wake);
    /// Resumes the builds of an earlier process and removes its other files. Must be called before any scan.
    Status resume_builds();

    // --- For writers: call after writing to the row store and before any snapshot can see the change
    /// Adds `changes` to the Delta of each affected segment, including segments that are being built.
    void note(std::span<const RowChange> changes);
    /// Drops the segments that overlap `span`, after its rows have changed in a way not reported to note().
    void invalidate_rows(const KeySpan& span);

    // --- For scans
    /// Returns the leading subrange of `span` (see SegmentPiece), with a cursor if a segment can serve it at snapshot
    /// `at`.
    /// REQUIRES: all commits up to `at` have been applied.
    SegmentPiece first_piece(const SegmentRequest& request, const KeySpan& span, Timestamp at);
    /// Reports that a scan read `rows` rows of `span` from the row store because no segment could serve them. Enough
    /// such misses trigger a background build.
    void missed(const SegmentRequest& request, const KeySpan& span, std::size_t rows);

    /// Builds one segment for rows that scans had to read from the row store, or rebuilds one whose Delta has grown
    /// large. Returns false if there was no work. Must not be called concurrently.
    bool build_next();

    /// Statistics of one segment.
    struct Line {
        KeySpan span;
        std::size_t rows, bytes, disk_bytes, changes, scans;
    };
    std::vector<Line> list() const;
    /// Returns the memory used by all segments.
    std::size_t bytes() const;
    /// Returns the combined memory and disk budget, or 0 if segments are disabled.
    std::size_t max_bytes() const {
        return options_.memory_bytes == 0 ? 0 : options_.memory_bytes + options_.disk_bytes;
    }
    /// Evicts the least recently used segments until `bytes` of memory have been freed or none are left.
    void evict_lru(std::size_t bytes);

  private:
    /// Number of rows that scans of a table must read from the row store before a build of columnar segments starts.
    static constexpr std::size_t kRowsWorthBuilding = 16384;

    struct Entry {
        SegmentPtr segment;
        std::shared_ptr<const SegmentFile> file;  // null if the columns are in memory
        std::shared_ptr<Delta> delta;
        std::int64_t used_at = 0;  // monotonic nanoseconds
        std::size_t scans = 0;
    };
    using Entries = std::map<std::string, Entry, std::less<>>;  // keyed by start key
    struct Build {
        KeySpan span;
        std::shared_ptr<Delta> delta;  // null if the build has been invalidated
    };
    /// A pending request to build segments: the span and the number of rows that scans of a table had to read from the
    /// row store.
    struct BuildRequest {
        SegmentRequest request;
        KeySpan span;
        std::size_t rows = 0;
    };
    /// Where a new segment is stored. kShortMemory is in memory with compressed strings.
    enum class Residence : std::uint8_t { kNone, kMemory, kShortMemory, kFile };

    /// Returns the first segment that ends after `key`.
    Entries::iterator first_ending_after(std::string_view key);
    Entries::iterator drop(Entries::iterator entry);
    void drop_overlapping(const KeySpan& span);
    bool needs_rebuild(const Entry& entry) const;
    /// Adds `rows` rows that no segment could serve to the table's build request. Returns whether the total now
    /// justifies a build.
    bool add_build_request(const SegmentRequest& request, const KeySpan& span, std::size_t rows);
    /// Loads the requested columns from the entry's file. Returns nullptr if the scan should use the row store instead.
    /// Called without holding mutex_.
    SegmentPtr load(const Entry& entry, const SegmentRequest& request, const KeySpan& span);
    /// Evicts idle segments as needed and returns where a new segment fits, or kNone if it fits nowhere.
    Residence make_room(const Entry* replaced);
    /// Builds and installs one segment, releasing `lock` meanwhile. Returns nullptr if none was installed.
    SegmentPtr build(std::unique_lock<std::mutex>& lock, const KeySpan& span, RowShapePtr shape,
                     SegmentCheckpoint* checkpoint = nullptr);
    /// Builds the segment for `span` and returns it as an Entry without a delta. Updates the segment of `old` instead
    /// of rebuilding it if possible. Called without holding mutex_.
    Result<Entry> make_entry(const Entry& old, const KeySpan& span, RowShapePtr shape,
                             Residence home, SegmentCheckpoint* checkpoint);
    /// Returns the span of the next segment to build for the request `pending_build`. Sets `replaces` to whether an outdated
    /// segment already exists there.
    KeySpan next_span(const BuildRequest& pending_build, bool& replaces);
    /// Removes and returns a job that is cancelled or has no work left, or nullptr if there is none.
    std::unique_ptr<SegmentJob> take_ended_job();
    /// Returns whether build checkpoints may grow; they must leave half of the disk budget to segments. Called without
    /// holding mutex_.
    bool has_checkpoint_room() const;

    OrderedStore& rows_;
    SegmentOptions options_;
    Clock* clock_ = nullptr;
    std::function<void()> wake_;

    mutable std::mutex mutex_;
    Entries entries_;
    std::size_t bytes_ = 0, disk_bytes_ = 0, begun_ = 0;
    std::size_t checkpoint_bytes_ = 0;
    std::atomic<std::size_t> files_{0};
    std::list<Build> builds_;
    std::map<std::string, BuildRequest> build_requests_;       // keyed by the table's start key
    std::map<std::string, std::unique_ptr<SegmentJob>> jobs_;  // keyed by the table's start key
};

}  // namespace aerolith

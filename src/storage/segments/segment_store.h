#pragma once

#include <functional>
#include <list>
#include <map>

#include "runtime/clock.h"
#include "storage/segments/segment_batch.h"
#include "storage/segments/segment_cache.h"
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
    explicit SegmentStore(OrderedStore& rows) : rows_(rows), cache_(rows, options_) {}
    /// Configures the store, and loads the segments of an earlier process. `wake` is called when build_next() has work. Must
    /// be called before any scan.
    Status enable(SegmentOptions options, Clock& clock, std::function<void()> wake);
    /// Resumes the builds of an earlier process. Must be called before any scan.
    Status resume_builds();
    /// Stores the deltas, so that changed segments also survive the shutdown. The caller then flushes the row store.
    void store_deltas();

    /// Announces a write to the row store, and must live until note() or invalidate_rows() has reported it. No segment with
    /// one of its rows is in the manifest meanwhile.
    class Write {
      public:
        /// The write has `changes`, and other rows within `spans`. Both must outlive the object.
        Write(SegmentStore& store, std::span<const RowChange> changes,
              std::span<const KeySpan> spans)
            : store_(store), changes_(changes), spans_(spans) {}
        Write(const Write&) = delete;
        ~Write();

        /// Must succeed before the write begins. `is_direct` is true if the write adds files to the row store.
        Status begin(bool is_direct);
        bool touches(const KeySpan& span) const;

      private:
        SegmentStore& store_;
        const std::span<const RowChange> changes_;
        const std::span<const KeySpan> spans_;
    };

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
        ColumnMask columns;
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

    using Entry = SegmentCache::Entry;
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
    /// How a new segment is stored.
    struct Residence {
        bool in_memory = false, in_file = false;
        StringCompression texts = StringCompression::kPlain;
    };

    std::int64_t idle_since() const;
    bool needs_rebuild(const Entry& entry) const;
    /// Adds `rows` rows that no segment could serve to the table's build request. Returns whether the total now
    /// justifies a build.
    bool add_build_request(const SegmentRequest& request, const KeySpan& span, std::size_t rows);
    /// Returns the entry's segment with the parts that the scan needs, or nullptr if the scan should use the row store.
    /// Releases `lock`.
    SegmentPtr load(std::unique_lock<std::mutex>& lock, const Entry& entry,
                    const SegmentRequest& request, const KeySpan& span);
    /// Evicts idle segments as needed, and returns where a new segment fits.
    Residence make_room(std::size_t replaced_bytes);
    /// Builds and installs one segment, releasing `lock` meanwhile. Returns nullptr if none was installed.
    SegmentPtr build(std::unique_lock<std::mutex>& lock, const KeySpan& span,
                     const SegmentRequest& request);
    /// Builds the segment for `span` and returns it without a delta. Reuses as much of `old` as possible. Called without
    /// holding mutex_.
    Result<StoredSegment> make_segment(const StoredSegment& old, const KeySpan& span,
                                       const SegmentRequest& request, Residence home);
    /// Adds the entry to the manifest, unless it has no files or a write is about to change it.
    Status list_in_manifest(Entry& entry);
    /// Returns the span of the next segment to build for the request `pending_build`. Sets `replaces` to whether an outdated
    /// segment already exists there.
    KeySpan next_span(const BuildRequest& pending_build, bool& replaces);
    /// Removes and returns a job that is cancelled or has no work left, or nullptr if there is none.
    std::unique_ptr<SegmentJob> take_ended_job();

    OrderedStore& rows_;
    SegmentOptions options_;
    Clock* clock_ = nullptr;
    std::function<void()> wake_;

    mutable std::mutex mutex_;
    SegmentCache cache_;
    bool knows_manifest_ = false;  // the cache has every segment that the manifest lists
    bool has_unflushed_columns_ = false;
    std::size_t begun_ = 0;
    std::atomic<std::uint64_t> files_{0};
    std::vector<const Write*> writes_;
    std::list<Build> builds_;
    std::map<std::string, BuildRequest> build_requests_;       // keyed by the table's start key
    std::map<std::string, std::unique_ptr<SegmentJob>> jobs_;  // keyed by the table's start key
};

}  // namespace aerolith

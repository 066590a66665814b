#pragma once

#include <functional>
#include <list>
#include <map>

#include "runtime/clock.h"
#include "storage/segments/segment_batch.h"
#include "storage/segments/segment_file.h"
#include "storage/segments/segment_job.h"

namespace aerolith {

/// The first part of a span: of one segment, or up to the next one.
struct SegmentPiece {
    KeySpan span;
    std::optional<SegmentCursor> cursor;  // nothing: it is to be read from the rows
};

/// A node's column segments: a copy of some of its rows that scans read faster (docs/guides/analytics.md).
/// Any may go at any time. Thread-safe.
///
/// A segment with its delta has what the store has, because a build first announces itself and then
/// reads, while a write first goes to the store and is then told here: what the build does not
/// read, it is told.
class SegmentStore {
  public:
    explicit SegmentStore(OrderedStore& rows) : rows_(rows) {}
    /// Before any scan. `wake`: build_next() has work.
    void enable(SegmentOptions options, Clock& clock, std::function<void()> wake);
    /// Goes on with the builds of an earlier process, and removes its other files. Before any scan.
    Status resume_builds();

    // --- Who writes: after the store has it, before any snapshot may see it
    void note(std::span<const RowChange> changes);
    /// false: it need not be told of what the store has in the span by now.
    bool watches(const KeySpan& span);
    /// Rows have changed in some other way.
    void forget(const KeySpan& span);

    // --- Who scans
    /// REQUIRES: all commits up to `at` are applied.
    SegmentPiece first_piece(const SegmentRequest& request, const KeySpan& span, Timestamp at);
    /// So many rows were read from a piece without a cursor.
    void missed(const SegmentRequest& request, const KeySpan& span, std::size_t rows);

    /// Builds one segment that scans have missed, or one whose delta is long. Whether there was any
    /// to build. One thread at a time.
    bool build_next();

    struct Line {
        KeySpan span;
        std::size_t rows, bytes, disk_bytes, changes, scans;
    };
    std::vector<Line> list() const;
    /// In memory.
    std::size_t bytes() const;
    /// In memory and in files.
    std::size_t most_bytes() const {
        return options_.memory_bytes == 0 ? 0 : options_.memory_bytes + options_.disk_bytes;
    }
    /// Drops those that were not read for longest, until so much memory is free or none is left.
    void give_back(std::size_t bytes);

  private:
    /// Rows that the scans of a table have to miss until a build is worth it.
    static constexpr std::size_t kRowsWorthBuilding = 16384;

    struct Entry {
        SegmentPtr segment;
        std::shared_ptr<const SegmentFile> file;  // null: the segment has its columns
        std::shared_ptr<Delta> delta;
        std::int64_t used_at = 0;  // monotonic nanoseconds
        std::size_t scans = 0;
    };
    using Entries = std::map<std::string, Entry, std::less<>>;  // by their first keys
    struct Build {
        KeySpan span;
        std::shared_ptr<Delta> delta;  // null: it will be of no use
    };
    /// What scans of a table have missed.
    struct Wish {
        SegmentRequest request;
        KeySpan span;
        std::size_t rows = 0;
    };
    enum class Home : std::uint8_t { kNone, kMemory, kShortMemory, kFile };

    /// The first that ends behind the key.
    Entries::iterator first_behind(std::string_view key);
    Entries::iterator drop(Entries::iterator entry);
    void drop_overlapping(const KeySpan& span);
    bool is_worn(const Entry& entry) const;
    /// Whether it is time to build.
    bool add_wish(const SegmentRequest& request, const KeySpan& span, std::size_t rows);
    /// Without the lock. Null: it is to be read from the rows.
    SegmentPtr load(const Entry& entry, const SegmentRequest& request, const KeySpan& span);
    /// Where a new one has room, when those that are idle have gone.
    Home make_room(const Entry* replaced);
    /// Unlocks meanwhile. Null: there is no new segment.
    SegmentPtr build(std::unique_lock<std::mutex>& lock, const KeySpan& span, RowShapePtr shape,
                     SegmentCheckpoint* checkpoint = nullptr);
    /// Without the lock, and all but its delta. `old`: what may only have to be brought up to date.
    Result<Entry> make_entry(const Entry& old, const KeySpan& span, RowShapePtr shape, Home home,
                             SegmentCheckpoint* checkpoint);
    /// Of what is left of the wish, what one build is to do; `replaces`: there is a segment already.
    KeySpan next_span(const Wish& wish, bool& replaces);
    /// One that is cancelled or has nothing left to do, taken from the others.
    std::unique_ptr<SegmentJob> take_ended_job();
    /// Without the lock. Checkpoints leave half of the disk's bytes to segments.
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
    std::map<std::string, Wish> wishes_;                       // by the first key of the table
    std::map<std::string, std::unique_ptr<SegmentJob>> jobs_;  // the same
};

}  // namespace aerolith

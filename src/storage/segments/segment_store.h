#pragma once

#include <functional>
#include <list>
#include <map>

#include "runtime/clock.h"
#include "runtime/jobs.h"
#include "storage/segments/segment_batch.h"
#include "storage/segments/segment_file.h"

namespace aerolith {

/// Whether the scans of a table read segments.
enum class SegmentUse : std::uint8_t {
    kOff,
    kAuto,  // those that there are; what is scanned much is built in the background
    kOn,    // a scan builds what it misses
};

struct SegmentOptions {
    /// Of all segments; 0: there are none.
    std::size_t memory_bytes = 0;
    SegmentSizes sizes;
    /// What kAuto is; kOn for tests.
    SegmentUse automatic = SegmentUse::kAuto;

    /// Of the files of those for which there is no memory; 0: there are none.
    std::size_t disk_bytes = 0;
    Disk* disk = nullptr;
    std::string directory;  ///< it is there, and empty
    /// One of so many goes to a file though there is memory, and the next has its texts compressed;
    /// 0: none. For tests.
    std::size_t files_every = 0;
    /// Told of a file that cannot be read.
    std::function<void(const Error&)> report = [](const Error&) {};
};

/// What a scan wants to read.
struct SegmentRequest {
    KeySpan table;  // all of its keys
    RowShapePtr shape;
    SegmentUse use = SegmentUse::kAuto;
    ColumnMask columns = ColumnMask::all();
    bool reads_files = true;  ///< false: it wants too few of the rows for that
    std::string name;         ///< of the table
};

/// The first part of a span: of one segment, or up to the next one.
struct SegmentPiece {
    KeySpan span;
    std::optional<SegmentCursor> cursor;  // nothing: it is to be read from the rows
};

/// A node's column segments: a copy of some of its rows that scans read faster (docs/analytics.md).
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

    // --- Who writes: after the store has it, before any snapshot may see it
    void note(std::span<const RowChange> changes);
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
    /// Of the builds for a wish.
    struct Progress {
        Job job;
        std::uint64_t rows = 0, bytes = 0;  // of the row store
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
    SegmentPtr build(std::unique_lock<std::mutex>& lock, const KeySpan& span, RowShapePtr shape);
    /// Without the lock, and all but its delta. `old`: what may only have to be brought up to date.
    Result<Entry> make_entry(const Entry& old, const KeySpan& span, RowShapePtr shape, Home home);
    void show_progress(const Wish& wish, const Segment* built);

    OrderedStore& rows_;
    SegmentOptions options_;
    Clock* clock_ = nullptr;
    std::function<void()> wake_;

    mutable std::mutex mutex_;
    Entries entries_;
    std::size_t bytes_ = 0, disk_bytes_ = 0, begun_ = 0;
    std::atomic<std::size_t> files_{0};
    std::list<Build> builds_;
    std::map<std::string, Wish> wishes_;        // by the first key of the table
    std::map<std::string, Progress> progress_;  // the same; of who calls build_next()
};

}  // namespace aerolith

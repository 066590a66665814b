#pragma once

#include <functional>
#include <list>
#include <map>

#include "runtime/clock.h"
#include "storage/segments/segment_batch.h"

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
};

/// What a scan wants to read.
struct SegmentRequest {
    KeySpan table;  // all of its keys
    RowShapePtr shape;
    SegmentUse use = SegmentUse::kAuto;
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
        std::size_t rows, bytes, changes, scans;
    };
    std::vector<Line> list() const;
    std::size_t bytes() const;
    std::size_t most_bytes() const { return options_.memory_bytes; }

  private:
    struct Entry {
        SegmentPtr segment;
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

    /// The first that ends behind the key.
    Entries::iterator first_behind(std::string_view key);
    Entries::iterator drop(Entries::iterator entry);
    void drop_overlapping(const KeySpan& span);
    bool is_worn(const Entry& entry) const;
    /// Whether it is time to build.
    bool add_wish(const SegmentRequest& request, const KeySpan& span, std::size_t rows);
    bool make_room();
    /// Unlocks meanwhile. Where the new segment ends; nothing: there is none.
    std::optional<std::string> build(std::unique_lock<std::mutex>& lock, const KeySpan& span,
                                     RowShapePtr shape);

    OrderedStore& rows_;
    SegmentOptions options_;
    Clock* clock_ = nullptr;
    std::function<void()> wake_;

    mutable std::mutex mutex_;
    Entries entries_;
    std::size_t bytes_ = 0;
    std::list<Build> builds_;
    std::map<std::string, Wish> wishes_;  // by the first key of the table
};

}  // namespace aerolith

#pragma once

#include "storage/key_value.h"
#include "storage/ordered_store.h"
#include "storage/segments/row_change.h"
#include "storage/segments/segment_column.h"
#include "storage/segments/segment_keys.h"

namespace aerolith {

struct SegmentSizes {
    std::size_t rows = 65536, bytes = 16u << 20;
    /// What is read at once stays in the processor's cache until it is used.
    std::size_t block_rows = kVectorSize, block_bytes = 1u << 20;
};

/// A version of a row, and what it is to a segment.
struct PlacedChange : RowChange {
    SegmentKeys::Place place;
    ColumnMask differs;  ///< from the segment's row, or may

    /// Whether it takes the place of one of the segment's rows.
    bool is_update() const { return place.is_taken && !deleted; }
};

class SegmentCheckpoint;
struct Segment;
using SegmentPtr = std::shared_ptr<const Segment>;

/// The newest rows of a span of keys at one moment, column by column. Copies share their parts.
struct Segment {
    /// Of the first rows of the span. XX001: one of them does not have the shape; 54000: it is
    /// longer than a segment. Columns that the checkpoint has are not made again.
    static Result<SegmentPtr> build(OrderedStore& store, KeySpan span, RowShapePtr shape,
                                    SegmentSizes sizes, Texts texts = Texts::kPlain,
                                    SegmentCheckpoint* checkpoint = nullptr);

    PlacedChange place(const RowChange& change) const;
    /// One that has these versions, and shares the columns that they leave as they are. Null: rows
    /// have come or gone, or it lacks columns. REQUIRES: they are by key, then by commit.
    SegmentPtr updated(std::span<const PlacedChange> changes) const;
    std::uint32_t rows() const { return keys->rows(); }
    std::size_t memory() const;

    KeySpan span;
    RowShapePtr shape;
    /// The last commit that it knows of: an older snapshot may see other rows.
    Timestamp newest;
    std::shared_ptr<const SegmentKeys> keys;
    std::vector<SegmentColumnPtr> columns;  ///< null: it is not in memory
    /// Of all that build() has made the columns of.
    std::uint64_t digest = 0;
};

}  // namespace aerolith

#pragma once

#include "storage/encoding/key_value.h"
#include "storage/ordered_store.h"
#include "storage/segments/row_change.h"
#include "storage/segments/segment_column.h"
#include "storage/segments/segment_keys.h"

namespace aerolith {

/// Size limits of a columnar segment and of its blocks.
struct SegmentSizes {
    std::size_t rows = 65536, bytes = 16u << 20;
    /// A block is small enough to stay in the CPU cache while it is processed.
    std::size_t block_rows = kVectorSize, block_bytes = 1u << 20;
};

/// A row change together with its position in a columnar segment.
struct PlacedChange : RowChange {
    SegmentKeys::Place place;
    ColumnMask differs;  ///< columns that may differ from the segment's row

    /// Returns whether the change replaces a row of the segment, as opposed to inserting or deleting one.
    bool is_update() const { return place.is_taken && !deleted; }
};

struct Segment;
using SegmentPtr = std::shared_ptr<const Segment>;

/// A columnar segment: a column-oriented copy of the newest rows in a key span at one point in time. Copying a Segment
/// shares its keys and columns.
struct Segment {
    /// Builds the `wanted` columns of a segment from the first rows of `span`, up to `sizes`. If `earlier` has the same
    /// rows, shares its columns, whether or not they are in memory. Fails with XX001 if a row does not match `shape`, and
    /// with 54000 if a row is larger than a segment.
    static Result<SegmentPtr> build(OrderedStore& store, KeySpan span, RowShapePtr shape,
                                    ColumnMask wanted, SegmentSizes sizes, StringCompression texts,
                                    const Segment* earlier);

    /// Returns `change` with its position in this segment and the columns in which it differs.
    PlacedChange place(const RowChange& change) const;
    /// Returns a copy of the segment with `changes` applied, which shares the unchanged columns. Returns nullptr if a
    /// change inserts or deletes a row, or if some columns are not in memory.
    /// REQUIRES: `changes` is sorted by key, then by commit.
    SegmentPtr updated(std::span<const PlacedChange> changes) const;
    /// Returns a copy without the keys and columns.
    SegmentPtr outline() const;
    /// Returns whether the `wanted` columns, and the keys if `with_keys`, are in memory.
    bool is_loaded(ColumnMask wanted, bool with_keys) const;
    std::uint32_t rows() const { return keys->rows(); }
    std::size_t memory() const;

    KeySpan span;
    RowShapePtr shape;
    /// The newest commit reflected in the segment. Older snapshots may see different rows and cannot use it.
    Timestamp newest;
    std::shared_ptr<const SegmentKeys> keys;
    /// An element is nullptr if that column has not been built, or is only in a file.
    std::vector<SegmentColumnPtr> columns;
    ColumnMask built;
    /// A hash of the keys and rows from which build() made the columns, or 0 after updated().
    std::uint64_t digest = 0;
};

}  // namespace aerolith

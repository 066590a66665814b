#pragma once

#include "storage/segments/delta.h"

namespace aerolith {

/// Up to kVectorSize rows of a columnar segment, merged with the later row changes in its Delta, in key order. A column
/// is decoded only when it is requested, and only for the rows that are still selected (late materialization).
class SegmentBatch {
  public:
    std::size_t size() const { return count_; }
    /// Returns false only if no value of `column` is in [low, high]. REQUIRES: the column is stored as integers.
    bool may_have(std::size_t column, std::int64_t low, std::int64_t high) const;
    /// Decodes `column` into a vector, which keeps the memory that it references alive.
    /// REQUIRES: the column is among the cursor's `wanted` columns, and `type` has the column's storage representation.
    Vector column(std::size_t column, Type type, Physical physical) const;
    /// Fills `out` with the keys of the batch's rows and empty values.
    void keys(KeyValueBatch& out) const;
    /// Narrows the batch to the positions in `rows`. REQUIRES: `rows` is sorted.
    void select(const Selection& rows);

  private:
    friend class SegmentCursor;
    /// A changed row from the Delta, at position `at` of the batch. It overrides the segment's older version of the row
    /// or, for an insert, an arbitrary placeholder row.
    struct Patch {
        std::uint32_t at;
        const PlacedChange* change;
    };

    BlockRows rows() const { return {from_, count_, picked_.empty() ? nullptr : picked_.data()}; }
    /// Calls `visit(at, value)` for each patch that changes `column`. Stops and returns false if `visit` returns false.
    bool each_patch(std::size_t column, const auto& visit) const;
    Vector coded_column(std::size_t column) const;
    Vector decimal_column(std::size_t column, Type type) const;
    void patch(std::size_t column, Vector& values) const;

    SegmentPtr segment_;
    std::shared_ptr<const Delta> delta_;
    Delta::ChangesPtr changes_;
    std::size_t block_ = 0;
    std::uint32_t from_ = 0, count_ = 0;
    Selection picked_;  // empty if the rows are consecutive
    std::vector<Patch> patches_;
};

/// Reads the rows visible to a snapshot in a key span that is contained in one columnar segment.
class SegmentCursor {
  public:
    /// REQUIRES: `at` is not older than the segment, all commits up to `at` have been applied, and the `wanted` columns
    /// are in memory. So are the keys, unless the cursor only scans the whole segment and `delta` was empty at `at`.
    SegmentCursor(SegmentPtr segment, std::shared_ptr<Delta> delta, const KeySpan& span,
                  Timestamp at, ColumnMask wanted);
    /// Fills `batch` with the next rows. An empty batch marks the end. Reuse the batch between calls.
    Status next(SegmentBatch& batch);
    /// An alternative to next() for lookups by key. Removes some keys from the front of `keys` and fills `batch` with
    /// their rows, of which there may be none.
    /// REQUIRES: the keys are in the span and ascend, also across calls.
    Status pick(std::span<const std::string_view>& keys, SegmentBatch& batch);
    /// Returns true only if no row of the span has changed since `moment`.
    bool is_unchanged_since(Timestamp moment) const {
        return segment_->newest <= moment && !has_changes_;
    }

  private:
    const PlacedChange* next_change();
    void start(SegmentBatch& batch) const;
    Status fill(SegmentBatch& batch, std::uint32_t end);

    SegmentPtr segment_;
    std::shared_ptr<Delta> delta_;
    Delta::ChangesPtr all_changes_;
    std::span<const PlacedChange> changes_;  // remaining changes in the span
    bool has_changes_;                       // also set by changes to columns outside wanted_
    Timestamp at_;
    ColumnMask wanted_;
    std::uint32_t row_, end_;
    std::size_t block_ = 0;
};

}  // namespace aerolith

#pragma once

#include "storage/segments/delta.h"

namespace aerolith {

/// Up to kVectorSize rows of a segment and its delta, in the order of their keys. Nothing of them is
/// decoded before a column is asked for, and then only for the rows that are left.
class SegmentBatch {
  public:
    std::size_t size() const { return count_; }
    /// Whether a value of the column may be from `low` to `high`. REQUIRES: it has integers.
    bool may_have(std::size_t column, std::int64_t low, std::int64_t high) const;
    /// The vector keeps what it points to. REQUIRES: the cursor was asked for the column; the type
    /// lies in rows as it does.
    Vector column(std::size_t column, Type type, Physical physical) const;
    /// Of its rows, without values.
    void keys(KeyValueBatch& out) const;
    /// Keeps these rows. REQUIRES: they ascend.
    void select(const Selection& rows);

  private:
    friend class SegmentCursor;
    /// A row of the delta, in the place of its older version, or else of whichever row of the block.
    struct Patch {
        std::uint32_t at;
        const PlacedChange* change;
    };

    BlockRows rows() const { return {from_, count_, picked_.empty() ? nullptr : picked_.data()}; }
    /// Calls `visit(at, value)` for the patches that change the column, while it returns true.
    bool each_patch(std::size_t column, const auto& visit) const;
    Vector coded_column(std::size_t column) const;
    Vector decimal_column(std::size_t column, Type type) const;
    void patch(std::size_t column, Vector& values) const;

    SegmentPtr segment_;
    std::shared_ptr<const Delta> delta_;
    Delta::ChangesPtr changes_;
    std::size_t block_ = 0;
    std::uint32_t from_ = 0, count_ = 0;
    Selection picked_;  // empty: the rows follow each other
    std::vector<Patch> patches_;
};

/// The rows of a span that lies within one segment, as a snapshot sees them.
class SegmentCursor {
  public:
    /// REQUIRES: the snapshot is not older than the segment, and all of it has been applied; the
    /// segment has the `wanted` columns.
    SegmentCursor(SegmentPtr segment, std::shared_ptr<Delta> delta, const KeySpan& span,
                  Timestamp at, ColumnMask wanted);
    /// An empty batch is the end. Reuse it.
    Status next(SegmentBatch& batch);
    /// Instead: the rows of some of the first keys, which it takes away; there may be none.
    /// REQUIRES: they are in the span, and ascend from call to call.
    Status pick(std::span<const std::string_view>& keys, SegmentBatch& batch);
    /// Whether all rows of the span are as they were then, for sure.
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
    std::span<const PlacedChange> changes_;  // of the span, not yet passed
    bool has_changes_;                       // also of columns that are not wanted
    Timestamp at_;
    ColumnMask wanted_;
    std::uint32_t row_, end_;
    std::size_t block_ = 0;
};

}  // namespace aerolith

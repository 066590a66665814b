#pragma once

#include "executor/filters/join_filters.h"
#include "executor/operators/batch_source.h"
#include "executor/operators/zone_bounds.h"

namespace aerolith {

/// Returns a request for columnar segments with all columns of the table.
SegmentRequest segment_request(const RelationPtr& table);
/// Returns the request for the columnar segments that a scan needs, or nullopt if it must use the row store.
std::optional<SegmentRequest> segment_request(const PhysicalScan& scan, const ExecContext& context);

/// Returns the columns of the table's BRIN indexes that a scan can use to skip blocks.
ColumnMask brin_columns(const PhysicalScan& scan, const ExecContext& context);

/// Reads columnar segments for a scan. Skips the blocks that their zone maps rule out. In the other blocks, a column is
/// decoded only when a condition or the output needs it, and only for the rows that have passed the conditions so far.
class SegmentScan final : public BatchSource {
  public:
    /// `sample`, if set, is a further condition that reads no column. It is applied before anything is decoded.
    explicit SegmentScan(const ScanRequest& request, const Predicate* sample = nullptr);
    /// Scans the cursor's rows. Returns false if `target` needs no more rows.
    Result<bool> run(SegmentCursor& cursor, PushTarget& target);
    /// Like run(), for the rows with the given keys only; see SegmentCursor::pick().
    Result<bool> run(SegmentCursor& cursor, std::span<const std::string_view> keys,
                     PushTarget& target);
    Result<Batch> next(Chunk& chunk) override;

  private:
    /// Narrows the batch to the sample. Returns true unless that or the zone maps rule it out, and counts it as read or
    /// skipped.
    Result<bool> admits_batch();
    /// Decodes and filters the batch. `chunk` may end up empty.
    Result<Batch> decode_batch(Chunk& chunk);
    Status narrow(Chunk& chunk);
    void keep(const Selection& rows, Chunk& chunk);
    void decode(std::uint32_t slot, Chunk& chunk);
    std::size_t column_of(std::uint32_t slot) const {
        return static_cast<std::size_t>(scan_.output[slot]) - 1;
    }

    const PhysicalScan& scan_;
    const Predicate& filter_;
    ScanCounter& counter_;
    ExecContext& context_;
    std::vector<std::vector<std::uint32_t>> slots_;  // the slots each condition reads
    const Predicate* const sample_;
    ZoneBounds bounds_;
    ScanFilters runtime_filters_;
    std::vector<Vector> undecoded_;  // per output slot: a constant NULL as a placeholder
    SegmentBatch batch_;
    SegmentCursor* cursor_ = nullptr;  // set during run()
    bool has_references_ = false;      // the batch's decoded columns refer to out-of-line values
};

}  // namespace aerolith

#pragma once

#include "executor/filters/join_filters.h"
#include "executor/operators/batch_source.h"
#include "storage/segments/segment_store.h"

namespace aerolith {

/// Returns a request for columnar segments with all columns of the table.
SegmentRequest segment_request(const RelationPtr& table);
/// Returns the request for the columnar segments that a scan needs, or nullopt if it must use the row store.
std::optional<SegmentRequest> segment_request(const PhysicalScan& scan, const ExecContext& context);

/// Reads columnar segments for a scan. Skips the blocks that their zone maps rule out. In the other blocks, a column is
/// decoded only when a condition or the output needs it, and only for the rows that have passed the conditions so far.
class SegmentScan final : public BatchSource {
  public:
    explicit SegmentScan(const ScanRequest& request);
    /// Scans the cursor's rows. Returns false if `target` needs no more rows.
    Result<bool> run(SegmentCursor& cursor, PushTarget& target);
    /// Like run(), for the rows with the given keys only; see SegmentCursor::pick().
    Result<bool> run(SegmentCursor& cursor, std::span<const std::string_view> keys,
                     PushTarget& target);
    Result<Batch> next(Chunk& chunk) override;

  private:
    /// A column that a condition compares with an integer that is the same for all rows.
    struct Bound {
        std::uint32_t slot;
        OperatorSpec::Kind kind;
        const Expr* value;
    };

    static std::optional<Bound> bound_of(const Expr& condition);
    bool may_match();
    /// Returns true unless zone maps rule the batch out, and counts it as read or skipped.
    bool reads_batch();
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
    std::vector<Bound> bounds_;
    ScanFilters runtime_filters_;
    std::vector<Vector> undecoded_;  // per output slot: a constant NULL as a placeholder
    SegmentBatch batch_;
    SegmentCursor* cursor_ = nullptr;  // set during run()
    bool has_references_ = false;      // the batch's decoded columns refer to out-of-line values
};

}  // namespace aerolith

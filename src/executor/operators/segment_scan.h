#pragma once

#include "executor/joins/join_filters.h"
#include "executor/operators/batch_source.h"
#include "storage/segments/segment_store.h"

namespace aerolith {

/// For all columns of a table.
SegmentRequest segment_request(const RelationPtr& table);
/// What a scan asks of column segments; nothing: it reads rows only.
std::optional<SegmentRequest> segment_request(const PhysicalScan& scan, const ExecContext& context);

/// Reads segments for a scan. Blocks whose zone maps rule them out are skipped; the others have a
/// column decoded when a condition or the output needs it, for the rows that are left by then.
class SegmentScan final : public BatchSource {
  public:
    explicit SegmentScan(const ScanRequest& request);
    /// false: the target wants no more.
    Result<bool> run(SegmentCursor& cursor, PushTarget& target);
    /// The same for the rows of some keys; see SegmentCursor::pick().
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
    /// Counts it, as read or as skipped.
    bool reads_batch();
    /// It may be left without rows.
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
    std::vector<std::vector<std::uint32_t>> slots_;  // that each condition reads
    std::vector<Bound> bounds_;
    ScanFilters runtime_filters_;
    std::vector<Vector> undecoded_;  // by slot: a constant NULL
    SegmentBatch batch_;
    SegmentCursor* cursor_ = nullptr;  // of a run()
    bool has_references_ = false;      // in what was decoded of the batch
};

}  // namespace aerolith

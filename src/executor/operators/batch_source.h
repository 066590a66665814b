#pragma once

#include "executor/counts/scan_counter.h"
#include "executor/overflow/overflow_scan.h"

namespace aerolith {

/// The parameters that a scan passes to its row sources, the same for every key span. All referenced objects must
/// outlive the source.
struct ScanRequest {
    const PhysicalScan& scan;  ///< index, columns and order
    /// The filter over the scan's output, both as expressions (which a source may use to skip data) and compiled.
    const std::vector<ExprPtr>& conditions;
    const Predicate& filter;
    ScanCounter& counter;
    ExecContext& context;  ///< snapshot and parameters
};

/// Reads the rows of a key span as column vectors, regardless of where and in which format they are stored.
class BatchSource {
  public:
    enum class Batch : std::uint8_t {
        kEnd,
        kMatching,  ///< all rows of the batch meet the conditions
        /// The conditions have not been evaluated yet. They are evaluated only for as many rows as the target needs.
        kUnchecked,
        /// The conditions have not been evaluated yet, and the rows refer to out-of-line values that must be read
        /// first.
        kWithReferences,
    };

    explicit BatchSource(const ScanRequest& request)
        : overflow_(request.scan, request.conditions, request.filter, request.context) {}
    virtual ~BatchSource() = default;

    /// Fills the empty `chunk` with at least one row, or returns kEnd.
    virtual Result<Batch> next(Chunk& chunk) = 0;

    /// Pushes all remaining rows. Returns false if `target` stopped early.
    Result<bool> push_all(PushTarget& target) {
        for (;;) {
            Chunk chunk;
            const Batch batch = TRY(next(chunk));
            if (batch == Batch::kEnd) return true;
            if (!TRY(push(batch, chunk, target))) return false;
        }
    }

  protected:
    Result<bool> push(Batch batch, Chunk& chunk, PushTarget& target) {
        if (chunk.size == 0) return true;
        if (batch == Batch::kMatching) return target.push(chunk);
        return batch == Batch::kUnchecked ? overflow_.push_values(chunk, target)
                                          : overflow_.push(chunk, target);
    }

    OverflowScan overflow_;
};

}  // namespace aerolith

#pragma once

#include "executor/counts/scan_counter.h"
#include "executor/overflow/overflow_scan.h"

namespace aerolith {

/// What a scan asks of a source of rows, for span after span. All of it outlives the source.
struct ScanRequest {
    const PhysicalScan& scan;  ///< index, columns and order
    /// Over the scan's slots: as expressions, by which a source may skip, and ready to run.
    const std::vector<ExprPtr>& conditions;
    const Predicate& filter;
    ScanCounter& counter;
    ExecContext& context;  ///< snapshot and parameters
};

/// Gives the rows of a span as columns, wherever and in whatever form they are stored.
class BatchSource {
  public:
    enum class Batch : std::uint8_t {
        kEnd,
        kMatching,  ///< all its rows meet the conditions
        /// The conditions have yet to be evaluated, only as far as rows are wanted.
        kUnchecked,
        /// Like kUnchecked, and the rows have references to large values that must be read first.
        kWithReferences,
    };

    explicit BatchSource(const ScanRequest& request)
        : overflow_(request.scan, request.conditions, request.filter, request.context) {}
    virtual ~BatchSource() = default;

    /// Fills an empty chunk with a row or more, unless it is the end.
    virtual Result<Batch> next(Chunk& chunk) = 0;

    /// All that is left, or as much as the target takes: then false.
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

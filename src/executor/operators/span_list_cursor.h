#pragma once

#include "catalog/spatial/spatial_key.h"
#include "executor/context.h"
#include "planner/nodes/scan.h"

namespace aerolith {

/// Returns the hints for a scan by an operator of `context`.
inline ScanHints scan_hints(const PhysicalScan& scan, ExecContext& context) {
    return {&context.reads(), {}, scan.expected_rows == 0};
}

/// Scans spans one after the other, and fills each batch from as many of them as it takes.
class SpanListCursor final : public ScanCursor {
  public:
    /// `spans` must outlive the cursor, like `spatial`. If that is set, the start of each span ends with a SpatialKey, and
    /// the cursor skips the index entries that cannot match.
    SpanListCursor(std::span<const KeySpan> spans, const PhysicalScan& scan, ExecContext& context,
                   const SpatialQuery* spatial = nullptr)
        : spans_(spans), scan_(scan), context_(context), spatial_(spatial) {}

    Status next(KeyValueBatch& batch, std::size_t max_rows) override {
        batch.clear();
        while (!batch.full(max_rows) && (cursor_ || !spans_.empty())) {
            TRY(context_.eval.check_interrupts());
            if (!cursor_) TRY(open_next_span());
            TRY(cursor_->next(part_, max_rows - batch.pending()));
            for (std::size_t i = 0; i < part_.size(); ++i)
                if (!spatial_ || may_match(*spatial_, SpatialKey::read(part_.key(i).substr(
                                                          start_size_ - SpatialKey::kBytes))))
                    batch.add(part_.key(i), part_.value(i));
            if (part_.empty()) cursor_.reset();
        }
        batch.finish();
        return {};
    }

  private:
    Status open_next_span() {
        start_size_ = spans_.front().start.size();
        ScanHints hints = scan_hints(scan_, context_);
        hints.next_spans = spans_.subspan(1);
        cursor_ = TRY(context_.transaction.scan(
            context_.snapshot, spans_.front(),
            scan_.reverse ? Direction::kReverse : Direction::kForward, hints));
        spans_ = hints.next_spans;
        return {};
    }

    std::span<const KeySpan> spans_;  // those after the span of `cursor_`
    const PhysicalScan& scan_;
    ExecContext& context_;
    const SpatialQuery* const spatial_;
    std::unique_ptr<ScanCursor> cursor_;
    std::size_t start_size_ = 0;  // of the span of `cursor_`
    KeyValueBatch part_;
};

}  // namespace aerolith

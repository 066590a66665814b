#pragma once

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
    /// `spans` must outlive the cursor.
    SpanListCursor(std::span<const KeySpan> spans, const PhysicalScan& scan, ExecContext& context)
        : spans_(spans), scan_(scan), context_(context) {}

    Status next(KeyValueBatch& batch, std::size_t max_rows) override {
        batch.clear();
        while (!batch.full(max_rows) && (cursor_ || !spans_.empty())) {
            if (!cursor_) TRY(open_next_span());
            TRY(cursor_->next(part_, max_rows - batch.pending()));
            for (std::size_t i = 0; i < part_.size(); ++i) batch.add(part_.key(i), part_.value(i));
            if (part_.empty()) cursor_.reset();
        }
        batch.finish();
        return {};
    }

  private:
    Status open_next_span() {
        TRY(context_.eval.check_interrupts());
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
    std::unique_ptr<ScanCursor> cursor_;
    KeyValueBatch part_;
};

}  // namespace aerolith

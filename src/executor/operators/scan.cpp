#include "executor/bitmap/bitmap_scan.h"
#include "executor/expression/evaluator.h"
#include "executor/operators/key_range.h"
#include "executor/operators/operators.h"
#include "executor/operators/renewable.h"
#include "executor/operators/row_scan.h"
#include "executor/operators/segment_scan.h"

namespace aerolith {
namespace {

/// Gives each part of its spans to the source that has it.
class ScanOperator final : public RenewableOperator {
  public:
    ScanOperator(const PhysicalScan& node, ExecContext& context)
        : node_(node),
          format_(table_format(node.table)),
          filter_(node.filter, context),
          context_(context) {}

    Status run(PushTarget& target) override {
        if (!rows_) {
            counter_.emplace(node_, context_);
            rows_.emplace(request(), *format_);
        }
        counter_->begin_run();
        if (node_.unique_lookup) {
            std::string key = TRY(lookup_key(node_, context_));
            if (!key.empty()) TRY(rows_->look_up(std::move(key), target));
            return {};
        }
        if (!of_segments_) of_segments_ = segment_request(node_, context_);
        if (context_.scope && context_.scope->source == &node_) {
            TRY(run_span(*context_.part, target));
            return {};
        }
        std::vector<KeySpan> spans = TRY(key_spans(node_, context_));
        if (node_.reverse) std::ranges::reverse(spans);
        for (KeySpan& span : spans) {
            if (!TRY(run_span(std::move(span), target))) break;
        }
        return {};
    }

    bool is_renewable() const override { return node_.unique_lookup && can_renew(node_.filter); }
    void end_statement() override {
        rows_.reset();
        counter_.reset();
    }

  private:
    ScanRequest request() { return {node_, node_.filter, filter_, *counter_, context_}; }

    /// false: the target wants no more.
    Result<bool> run_span(KeySpan span, PushTarget& target) {
        if (!of_segments_ || span.end.empty()) return rows_->run(std::move(span), target);
        Transaction& transaction = context_.transaction;
        while (span.start < span.end) {
            SegmentPiece piece = transaction.first_piece(context_.snapshot, *of_segments_, span);
            if (piece.cursor) {
                if (!segments_) segments_.emplace(request());
                if (!TRY(segments_->run(*piece.cursor, target))) return false;
            } else {
                if (!TRY(rows_->run(piece.span, target))) return false;
                if (!context_.reads_once)
                    transaction.missed_segments(*of_segments_, piece.span, rows_->rows_read());
            }
            span.start = std::move(piece.span.end);
        }
        return true;
    }

    const PhysicalScan& node_;
    TableFormatPtr format_;
    Predicate filter_;
    ExecContext& context_;
    std::optional<ScanCounter> counter_;
    std::optional<RowScan> rows_;
    std::optional<SegmentRequest> of_segments_;
    std::optional<SegmentScan> segments_;
};

class VirtualScanOperator final : public Operator {
  public:
    VirtualScanOperator(const PhysicalVirtualScan& node, ExecContext& context)
        : node_(node), filter_(node.filter, context), context_(context) {}

    Status run(PushTarget& target) override {
        Chunk chunk;
        bool more = true;
        auto start = [&] {
            chunk = Chunk();
            for (const Type& type : node_.types) chunk.columns.emplace_back(type);
        };
        auto flush = [&]() -> Status {
            TRY(context_.eval.check_interrupts());
            more = TRY(filter_.push(chunk, target));
            start();
            return {};
        };
        start();
        Status produced =
            node_.table->produce(*context_.views, [&](std::vector<Value> row) -> Status {
                if (!more) return {};
                for (std::size_t i = 0; i < node_.output.size(); ++i) {
                    chunk.columns[i].set_value(chunk.size,
                                               row[static_cast<std::size_t>(node_.output[i]) - 1]);
                }
                if (++chunk.size == kVectorSize) return flush();
                return {};
            });
        TRY(std::move(produced));
        if (chunk.size > 0 && more) TRY(flush());
        return {};
    }

  private:
    const PhysicalVirtualScan& node_;
    Predicate filter_;
    ExecContext& context_;
};

}  // namespace

OperatorPtr make_scan(const PhysicalScan& node, ExecContext& context) {
    if (node.search) return make_bitmap_scan(node, context);
    return std::make_unique<ScanOperator>(node, context);
}
OperatorPtr make_virtual_scan(const PhysicalVirtualScan& node, ExecContext& context) {
    return std::make_unique<VirtualScanOperator>(node, context);
}

}  // namespace aerolith

#include "executor/bitmap/bitmap_scan.h"
#include "executor/expression/evaluator.h"
#include "executor/operators/key_range.h"
#include "executor/operators/operators.h"
#include "executor/operators/renewable.h"
#include "executor/operators/segment_scan.h"
#include "executor/rows/entry_columns.h"
#include "executor/rows/entry_rows.h"
#include "executor/rows/table_format.h"

namespace aerolith {
namespace {

class ScanOperator final : public RenewableOperator {
  public:
    ScanOperator(const PhysicalScan& node, ExecContext& context)
        : node_(node),
          format_(table_format(node.table)),
          filter_(node.filter, context),
          runtime_filters_(node, context),
          context_(context) {}

    Status run(PushTarget& target) override {
        if (!counter_) begin_statement();
        counter_->begin_run();
        if (node_.unique_lookup) return run_lookup(target);
        runtime_filters_.renew();
        if (!request_) request_ = segment_request(node_, context_);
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
        overflow_.reset();
        counter_.reset();
        std::exchange(batch_, {});
        std::exchange(row_, {});
        chunk_ = Chunk();
        entry_columns_.reset();
    }

  private:
    void begin_statement() {
        overflow_.emplace(node_, node_.filter, filter_, context_);
        counter_.emplace(node_, context_);
        if (context_.reads_once) batch_.read_once();
    }

    Status run_lookup(PushTarget& target) {
        std::string key = TRY(lookup_key(node_, context_));
        if (key.empty()) return {};
        if (!TRY(context_.transaction.get(context_.snapshot, key, row_, context_.ahead))) return {};
        if (node_.index && may_have_reused_keys(*node_.table, context_)) {
            TRY(run_rows(KeySpan::of_key(key), target));
            return {};
        }
        if (const std::string_view entry = key, value = row_.view();
            TRY(decode_entries(&entry, &value, 1))) {
            TRY(push_decoded(target));
            return {};
        }
        if (node_.index) {
            key = TRY(format_->row_key_of(key, row_.view()));
            if (!TRY(context_.transaction.get(context_.snapshot, key, row_, context_.ahead)))
                return missing_row();
        }
        std::string_view keys[] = {key}, rows[] = {row_.view()};
        TRY(push_rows(keys, rows, 1, target));
        return {};
    }

    /// false: the target wants no more.
    Result<bool> run_span(KeySpan span, PushTarget& target) {
        if (!request_ || span.end.empty()) return run_rows(std::move(span), target);
        Transaction& transaction = context_.transaction;
        while (span.start < span.end) {
            SegmentPiece piece = transaction.first_piece(context_.snapshot, *request_, span);
            if (piece.cursor) {
                if (!segments_)
                    segments_.emplace(node_, node_.filter, filter_, *counter_, context_);
                if (!TRY(segments_->run(*piece.cursor, target))) return false;
            } else {
                rows_read_ = 0;
                if (!TRY(run_rows(piece.span, target))) return false;
                if (!context_.reads_once)
                    transaction.missed_segments(*request_, piece.span, rows_read_);
            }
            span.start = std::move(piece.span.end);
        }
        return true;
    }

    Result<bool> run_rows(KeySpan span, PushTarget& target) {
        Direction direction = node_.reverse ? Direction::kReverse : Direction::kForward;
        std::unique_ptr<ScanCursor> cursor =
            TRY(context_.transaction.scan(context_.snapshot, span, direction));
        // The first batch is small: most scans that stop early stop there.
        std::size_t wanted = 64;
        for (;;) {
            TRY(context_.eval.check_interrupts());
            TRY(cursor->next(batch_, wanted));
            if (batch_.empty()) return true;
            rows_read_ += batch_.size();
            bool more = node_.index
                            ? TRY(fetch_rows(target))
                            : TRY(push_rows(batch_.keys(), batch_.values(), batch_.size(), target));
            if (!more) return false;
            if (batch_.size() == wanted && starts_to_borrow()) {
                span.start = KeySpan::of_key(batch_.key(batch_.size() - 1)).end;
                return run_rows(std::move(span), target);
            }
            wanted = std::min(kVectorSize, wanted * 8);
        }
    }

    /// Rows that turn out to be long are not worth copying.
    bool starts_to_borrow() {
        constexpr std::size_t kLongRow = 256;
        if (batch_.takes_loans() || batch_.reads_once() || node_.index || node_.reverse ||
            batch_.value(0).size() < kLongRow)
            return false;
        batch_.take_loans();
        return true;
    }

    /// Rows behind a batch of index entries; long ones are passed on before all are read.
    Result<bool> fetch_rows(PushTarget& target) {
        if (TRY(decode_entries(batch_.keys(), batch_.values(), batch_.size())))
            return push_decoded(target);
        std::vector<std::string> keys;
        keys.reserve(batch_.size());
        EntryRows entries(*format_, context_);
        for (std::size_t i = 0; i < batch_.size(); ++i)
            TRY(entries.append(batch_.key(i), batch_.value(i), keys));
        std::vector<RowBuffer> buffers(keys.size());
        std::vector<std::string_view> key_views, row_views;
        std::size_t bytes = 0;
        RowsAhead ahead;
        if (may_be_away(*node_.table)) {
            ahead.clear(context_.snapshot.timestamp);
            TRY(context_.transaction.get_ahead(context_.snapshot, keys, ahead));
        }
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (!TRY(context_.transaction.get(context_.snapshot, keys[i], buffers[i], &ahead)))
                return missing_row();
            key_views.push_back(keys[i]);
            row_views.push_back(buffers[i].view());
            bytes += buffers[i].view().size();
            if (bytes < kVectorBytes && i + 1 < keys.size()) continue;
            if (!TRY(push_rows(key_views.data(), row_views.data(), key_views.size(), target)))
                return false;
            for (std::size_t done = i + 1 - key_views.size(); done <= i; ++done) buffers[done] = {};
            key_views.clear();
            row_views.clear();
            bytes = 0;
        }
        return true;
    }

    /// false: their rows are needed.
    Result<bool> decode_entries(const std::string_view* keys, const std::string_view* values,
                                std::size_t count) {
        if (!node_.index_only || may_have_reused_keys(*node_.table, context_)) return false;
        if (!entry_columns_) entry_columns_.emplace(*format_, *node_.index, node_.output);
        return entry_columns_->decode(keys, values, count, node_.types, chunk_);
    }

    Result<bool> push_rows(const std::string_view* keys, const std::string_view* rows,
                           std::size_t count, PushTarget& target) {
        TRY(format_->decode(keys, rows, count, node_.output, node_.types, chunk_, batch_.loan()));
        return push_decoded(target);
    }

    Result<bool> push_decoded(PushTarget& target) {
        counter_->read(chunk_.size);
        Chunk chunk = std::move(chunk_);
        chunk_ = Chunk();
        if (filter_.is_volatile() || overflow_->reader().has_roots(chunk))
            return overflow_->push(chunk, target);
        TRY(filter_.filter(chunk));
        runtime_filters_.filter(chunk);
        if (chunk.size == 0) {
            chunk_ = std::move(chunk);
            return true;
        }
        Result<bool> more = target.push(chunk);
        return more;
    }

    Error missing_row() const {
        return error(SqlState::kIndexCorrupted,
                     "index \"{}\" of table \"{}\" points to a missing row", node_.index->name,
                     node_.table->name);
    }

    const PhysicalScan& node_;
    TableFormatPtr format_;
    Predicate filter_;
    ScanFilters runtime_filters_;
    ExecContext& context_;
    std::optional<OverflowScan> overflow_;
    std::optional<ScanCounter> counter_;
    KeyValueBatch batch_;
    RowBuffer row_;
    Chunk chunk_;
    std::optional<EntryColumns> entry_columns_;
    std::optional<SegmentRequest> request_;
    std::optional<SegmentScan> segments_;
    std::size_t rows_read_ = 0;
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

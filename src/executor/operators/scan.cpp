#include "catalog/index_methods.h"
#include "executor/expression/evaluator.h"
#include "executor/operators/key_range.h"
#include "executor/operators/operators.h"
#include "executor/operators/row_scan.h"
#include "executor/operators/segment_scan.h"
#include "executor/parallel/morsels.h"
#include "functions/misc/sample.h"

namespace aerolith {
namespace {

/// The filter of a scan, split into the condition of TABLESAMPLE SYSTEM and the others.
struct SampledFilter {
    /// Returns null if the scan has no such condition.
    static std::unique_ptr<SampledFilter> of(const PhysicalScan& scan, ExecContext& context) {
        const auto is_sample = [](const ExprPtr& condition) {
            return condition->kind == ExprKind::kFunction &&
                   condition->call().function->spec->oid == kBlockSampleFunction;
        };
        // The runtime constants of a parallel plan are not replaced in a copy.
        if (std::ranges::none_of(scan.filter, is_sample) ||
            (context.worker.scope && !context.worker.scope->constants.empty()))
            return nullptr;
        auto split = std::make_unique<SampledFilter>();
        for (const ExprPtr& each : scan.filter)
            (is_sample(each) ? split->samples : split->others).push_back(each->clone());
        split->sample.emplace(split->samples, context);
        split->filter.emplace(split->others, context);
        return split;
    }

    std::vector<ExprPtr> samples, others;
    std::optional<Predicate> sample, filter;
};

/// Reads each piece of its key spans from a columnar segment if one exists, and otherwise from the row store.
class ScanOperator final : public Operator {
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
        if (!of_segments_ && !context_.is_dry_run()) {
            of_segments_ = segment_request(node_, context_);
            if (!brin_ && !node_.filter.empty()) find_brin_bounds();
        }
        if (brin_) brin_->renew();
        if (const ParallelScope* scope = context_.worker.scope; scope && scope->is_divided(node_)) {
            const KeySpan& range = *context_.worker.scan_range;
            TRY(run_span(scope->source == &node_ ? range : same_slots(range, *node_.table),
                         target));
            return {};
        }
        std::optional<SpatialQuery> spatial;
        std::vector<KeySpan> spans = TRY(key_spans(node_, context_, &spatial));
        if (node_.reverse) std::ranges::reverse(spans);
        if (is_list_of_keys()) return rows_->look_up_all(spans, target);
        if (spatial) return rows_->run_all(spans, target, &*spatial);
        if (spans.size() > 1 && !of_segments_) return rows_->run_all(spans, target);
        for (KeySpan& span : spans) {
            if (!TRY(run_span(std::move(span), target))) break;
        }
        return {};
    }

  private:
    /// A scan that is expected to stop early reads this many rows from the row store first,
    /// because a column segment is decoded in whole blocks.
    static constexpr std::size_t kRowsBeforeSegments = 256;

    bool is_list_of_keys() const {
        const IndexRange& range = node_.range;
        return node_.by_ctid || (!node_.index && !range.skips_first && range.nulls == 0 &&
                                 std::has_single_bit(range.arrays) &&
                                 range.equal.size() == node_.table->key_columns.size());
    }

    ScanRequest request() { return {node_, node_.filter, filter_, *counter_, context_}; }

    void find_brin_bounds() {
        const ColumnMask columns = brin_columns(node_, context_);
        if (columns.meets(ColumnMask::all()) &&
            brin_.emplace(node_, node_.filter, columns, context_).empty())
            brin_.reset();
    }

    /// Returns false if the target needs no more rows.
    Result<bool> run_span(KeySpan span, PushTarget& target) {
        if ((!of_segments_ && !brin_) || span.end.empty())
            return rows_->run(std::move(span), target);
        if (node_.expected_rows > 0 && node_.expected_rows < kRowsBeforeSegments &&
            !TRY(rows_->run_first(span, kRowsBeforeSegments, target)))
            return false;
        return brin_ ? run_admitted(std::move(span), target) : run_pieces(std::move(span), target);
    }

    /// Reads only the blocks that the zone maps of a BRIN index admit, and first builds those that are missing.
    Result<bool> run_admitted(KeySpan span, PushTarget& target) {
        SegmentRequest zones = segment_request(node_.table);
        zones.columns = brin_->columns();
        if (zones.use == SegmentUse::kAuto) zones.use = SegmentUse::kOn;
        while (span.start < span.end) {
            SegmentPiece piece = context_.transaction.first_piece(context_.snapshot, zones, span);
            for (KeySpan& admitted : TRY(brin_->admitted_spans(piece)))
                if (!TRY(run_pieces(std::move(admitted), target))) return false;
            span.start = std::move(piece.span.end);
        }
        return true;
    }

    SegmentScan& segments() {
        if (segments_) return *segments_;
        if (!(sampled_ = SampledFilter::of(node_, context_))) return segments_.emplace(request());
        return segments_.emplace(
            ScanRequest{node_, sampled_->others, *sampled_->filter, *counter_, context_},
            &*sampled_->sample);
    }

    Result<bool> run_pieces(KeySpan span, PushTarget& target) {
        if (!of_segments_) return rows_->run(std::move(span), target);
        Transaction& transaction = context_.transaction;
        while (span.start < span.end) {
            SegmentPiece piece = transaction.first_piece(context_.snapshot, *of_segments_, span);
            if (piece.cursor) {
                if (!TRY(segments().run(*piece.cursor, target))) return false;
            } else {
                if (!TRY(rows_->run(piece.span, target))) return false;
                if (!context_.statement.reads_once)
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
    std::optional<ZoneBounds> brin_;
    std::unique_ptr<SampledFilter> sampled_;
    std::optional<SegmentScan> segments_;
};

/// A scan that is skipped unless its gate holds.
class GatedScan final : public Operator {
  public:
    GatedScan(const PhysicalScan& node, ExecContext& context) : node_(node), context_(context) {}

    Status run(PushTarget& target) override {
        if (is_known_false(*node_.gate, context_)) {
            if (context_.worker.statistics) context_.note(node_, {"Pruned: true"});
            return {};
        }
        if (!scan_) scan_ = make_scan(node_, context_);
        return scan_->run(target);
    }

  private:
    const PhysicalScan& node_;
    ExecContext& context_;
    OperatorPtr scan_;
};

}  // namespace

OperatorPtr make_scan(const PhysicalScan& node, ExecContext& context) {
    if (node.search) return make_bitmap_scan(node, context);
    if (node.nearest_index && kind_of(*node.nearest_index).distance_search)
        return make_distance_scan(node, context);
    if (node.nearest_index) return kind_of(*node.nearest_index).nearest_scan(node, context);
    if (node.distance) return make_nearest_scan(node, context);
    return std::make_unique<ScanOperator>(node, context);
}

OperatorPtr make_gated_scan(const PhysicalScan& node, ExecContext& context) {
    return std::make_unique<GatedScan>(node, context);
}

}  // namespace aerolith

// Finds row keys in one or more indexes, and reads those rows in key order.
#include "executor/bitmap/impact_order.h"
#include "executor/bitmap/index_search_result.h"
#include "executor/context.h"
#include "executor/operators/operators.h"
#include "executor/operators/segment_scan.h"
#include "executor/rows/table_format.h"

namespace aerolith {
namespace {

/// A point lookup costs as much as skipping this many rows in a scan.
constexpr std::size_t kRowsPerLookup = 12;
/// Batch size of a trial scan, and the minimum number of keys for trying one.
constexpr std::size_t kRowsOfTrial = 128;

/// A cursor over the rows with the given keys that are visible in the statement's snapshot. Uses a range scan where the
/// keys are dense, and point lookups otherwise.
class KeyListCursor final : public ScanCursor {
  public:
    /// REQUIRES: `keys` is ascending and outlives the cursor.
    KeyListCursor(std::span<const std::string_view> keys, ExecContext& context)
        : keys_(keys), context_(context), may_be_close_(keys.size() >= kRowsOfTrial) {
        scanned_.take_loans();
    }

    Status next(KeyValueBatch& batch, std::size_t max_rows) override {
        batch.clear();
        while (batch.pending() == 0 && at_ < keys_.size()) {
            TRY(context_.eval.check_interrupts());
            if (may_be_close_) TRY(pick_from_scan(batch, max_rows));
            if (!may_be_close_) TRY(look_up(batch, max_rows));
        }
        batch.finish();
        return {};
    }

  private:
    Status pick_from_scan(KeyValueBatch& batch, std::size_t max_rows) {
        auto rows =
            TRY(context_.scan({std::string(keys_[at_]), KeySpan::of_key(keys_.back()).end}));
        while (may_be_close_ && at_ < keys_.size() && !batch.full(max_rows)) {
            TRY(rows->next(scanned_, kRowsOfTrial));
            if (scanned_.empty()) at_ = keys_.size();
            const std::size_t first = at_;
            for (std::size_t i = 0; i < scanned_.size() && !batch.full(max_rows); ++i) {
                while (at_ < keys_.size() && keys_[at_] < scanned_.key(i)) ++at_;
                if (at_ == keys_.size() || keys_[at_] != scanned_.key(i)) continue;
                batch.add(keys_[at_++], scanned_.value(i));
            }
            // Wide rows arrive in smaller batches and cost more to skip, so compare with the full batch size.
            may_be_close_ = (at_ - first) * kRowsPerLookup >= kRowsOfTrial;
        }
        return {};
    }

    Status look_up(KeyValueBatch& batch, std::size_t max_rows) {
        for (; at_ < keys_.size() && !batch.full(max_rows); ++at_) {
            if (TRY(context_.transaction.get(context_.snapshot, keys_[at_], row_, &context_.reads(),
                                             keys_.subspan(at_ + 1))))
                batch.add(keys_[at_], row_.view());
        }
        return {};
    }

    const std::span<const std::string_view> keys_;
    ExecContext& context_;
    std::size_t at_ = 0;  // next index into keys_
    bool may_be_close_;
    KeyValueBatch scanned_;
    RowBuffer row_;
};

/// The first batch is small: most scans that stop early stop within it, and few rows are fetched individually before a
/// segment is looked for.
constexpr std::size_t kFirstNamedRows = 64;
/// Segments are built only for scans that read at least this fraction of the table.
constexpr double kShareWorthSegments = 0.005;

class BitmapScan final : public Operator {
  public:
    BitmapScan(const PhysicalScan& node, ExecContext& context)
        : node_(node),
          format_(table_format(node.table)),
          unsure_(node, node.filter, context),
          sure_(node, node.search->other_conditions, context),
          context_(context),
          counter_(node, context) {}

    Status run(PushTarget& target) override {
        counter_.begin_run();
        const bool is_part = context_.worker.scope && context_.worker.scope->source == &node_;
        const KeySpan span = is_part ? *context_.worker.scan_range
                                     : KeySpan::of_prefix(index_prefix(node_.table->storage));
        // A worker's key ranges are usually ascending, so its index search can be continued.
        if (!is_part || !rows_ || span.start < searched_to_)
            rows_ = TRY(IndexSearchResult::open(node_, context_));
        searched_to_ = span.end;
        if (rows_->are_all())
            TRY(push_all(*TRY(context_.scan(span)), target));
        else if (node_.search->ranked)
            TRY(push_highest(span, target));
        else
            TRY(push_named(span, is_part, target));
        return {};
    }

  private:
    /// A set of filter conditions with the scans that evaluate them.
    struct Conditions {
        Conditions(const PhysicalScan& scan, const std::vector<ExprPtr>& exprs,
                   ExecContext& context)
            : exprs(exprs), filter(exprs, context), rows(scan, exprs, filter, context) {}

        const std::vector<ExprPtr>& exprs;
        Predicate filter;
        OverflowScan rows;
        std::optional<SegmentScan> segments;
    };

    /// Top-N search by rank. Not used under SERIALIZABLE, which must record reads of the whole search, while the stages
    /// skip some of it.
    Status push_highest(const KeySpan& span, PushTarget& target) {
        const PostingParts* index = rows_->index_to_narrow();
        std::unique_ptr<ImpactOrder> order;
        if (index && context_.transaction.isolation() != IsolationLevel::kSerializable)
            order = TRY(ImpactOrder::open(*node_.search, *index, context_, target));
        if (!order) return push_named(span, false, target);
        std::unique_ptr<IndexSearchResult> all = std::move(rows_);
        while (const auto more = order->next_stage()) {
            rows_ = TRY(all->narrowed(*more));
            TRY(push_named(span, false, *order, order.get()));
        }
        rows_ = std::move(all);
        return order->wants_others() ? push_named(span, false, target, order.get()) : Status();
    }

    /// If `order` is set, rows that it has already seen are skipped. During a stage it is also `target`.
    Status push_named(const KeySpan& span, bool is_part, PushTarget& target,
                      ImpactOrder* order = nullptr) {
        const bool is_stage = &target == order;
        std::optional<SegmentRequest> request;
        SegmentPiece piece;
        std::size_t missed = 0;
        const std::size_t first = std::min(
            kFirstNamedRows, is_stage ? order->likely_enough().value_or(SIZE_MAX) : SIZE_MAX);
        for (std::size_t wanted = first;; wanted = std::min(kVectorSize, wanted * 8)) {
            TRY(context_.eval.check_interrupts());
            std::span<const std::string_view> keys = TRY(rows_->read(span, wanted));
            const bool is_last = keys.size() < wanted;
            if (order) keys = order->unseen(keys, is_stage);
            if (!request && wanted >= kFirstNamedRows && (is_part || !is_last))
                request = wanted_segments();
            while (!keys.empty()) {
                if (!piece.span.contains(keys[0])) piece = piece_from(keys[0], span, request);
                const std::span<const std::string_view> some(
                    keys.begin(), std::ranges::lower_bound(keys, std::string_view(piece.span.end)));
                keys = keys.subspan(some.size());
                if (!piece.cursor) missed += some.size();
                if (!TRY(push_some(some, piece, target))) return {};
            }
            if (is_last || (is_stage && (order->is_full() || order->has_enough()))) break;
        }
        const double share = static_cast<double>(missed) / node_.search->table_rows;
        if (request && (is_part || share >= kShareWorthSegments))
            context_.transaction.missed_segments(*request, span, missed);
        return {};
    }

    /// Under SERIALIZABLE, reading a segment would count as reading all of its rows.
    std::optional<SegmentRequest> wanted_segments() const {
        if (context_.transaction.isolation() == IsolationLevel::kSerializable ||
            context_.is_dry_run())
            return std::nullopt;
        return segment_request(node_, context_);
    }

    SegmentPiece piece_from(std::string_view key, const KeySpan& span,
                            const std::optional<SegmentRequest>& request) const {
        if (!request) return {span};
        return context_.transaction.first_piece(context_.snapshot, *request,
                                                {std::string(key), span.end});
    }

    /// Returns false if the target needs no more rows.
    Result<bool> push_some(std::span<const std::string_view> keys, SegmentPiece& piece,
                           PushTarget& target) {
        const std::optional<Timestamp> through = rows_->exact_through();
        const bool is_sure = through && piece.cursor &&
                             (*through == kAlways || piece.cursor->is_unchanged_since(*through));
        if (!piece.cursor || (through && !is_sure && rows_->is_costly())) {
            KeyListCursor named(keys, context_);
            return push_all(named, target, kVectorSize);
        }
        Conditions& asked = is_sure ? sure_ : unsure_;
        if (!asked.segments)
            asked.segments.emplace(
                ScanRequest{node_, asked.exprs, asked.filter, counter_, context_});
        return asked.segments->run(*piece.cursor, keys, target);
    }

    Result<bool> push_all(ScanCursor& rows, PushTarget& target,
                          std::size_t wanted = kFirstNamedRows) {
        for (;; wanted = std::min(kVectorSize, wanted * 8)) {
            TRY(context_.eval.check_interrupts());
            TRY(rows.next(batch_, wanted));
            if (batch_.empty()) return true;
            if (!TRY(push_batch(target))) return false;
        }
    }

    Result<bool> push_batch(PushTarget& target) {
        counter_.read(batch_.size());
        ScanCounter::read_bytes(batch_.keys(), batch_.values(), batch_.size());
        Chunk chunk;
        TRY(format_->decode(batch_.keys(), batch_.values(), batch_.size(), node_.output,
                            node_.types, chunk));
        const std::optional<Timestamp> exact_through = rows_->exact_through();
        if (exact_through == kAlways) return sure_.rows.push(chunk, target);
        if (!exact_through || !rows_->is_costly()) return unsure_.rows.push(chunk, target);
        // Rows not modified since the posting runs were written need no recheck.
        const Timestamp through = std::min(*exact_through, context_.snapshot.timestamp);
        std::vector<bool> is_sure;
        for (std::size_t i = 0; i < batch_.size(); ++i) {
            const auto latest = TRY(context_.transaction.latest_if_cheap(batch_.key(i), row_));
            is_sure.push_back(latest && latest->source == LatestVersion::Source::kCommitted &&
                              latest->commit <= through);
        }
        for (std::uint32_t at = 0; at < is_sure.size();) {
            const bool are_sure = is_sure[at];
            auto alike = std::make_shared<Selection>();
            while (at < is_sure.size() && is_sure[at] == are_sure) alike->push_back(at++);
            Chunk some = chunk;
            some.select(alike);
            if (!TRY((are_sure ? sure_ : unsure_).rows.push(some, target))) return false;
        }
        return true;
    }

    static constexpr Timestamp kAlways = IndexSearchResult::kAlways;

    const PhysicalScan& node_;
    TableFormatPtr format_;
    Conditions unsure_, sure_;  // sure_ skips the recheck of index conditions
    ExecContext& context_;
    ScanCounter counter_;
    std::unique_ptr<IndexSearchResult> rows_;
    std::string searched_to_;
    KeyValueBatch batch_;
    RowBuffer row_;
};

}  // namespace

OperatorPtr make_bitmap_scan(const PhysicalScan& node, ExecContext& context) {
    return std::make_unique<BitmapScan>(node, context);
}

}  // namespace aerolith

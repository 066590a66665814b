#include <optional>

#include "common/prefetch.h"
#include "common/statement_meter.h"
#include "storage/cache/index_summary.h"
#include "storage/cache/row_cache.h"
#include "storage/mvcc/deleted_ranges.h"
#include "storage/mvcc/history_reader.h"
#include "storage/mvcc/mvcc_format.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

namespace {

/// Prefetches the start of the next few rows, since each long row begins in a cold cache line. Rows of a table have
/// similar lengths, which predicts their addresses.
void prefetch_next_rows(std::string_view row) {
    constexpr std::size_t kLine = 64, kKeyBytes = 16;
    const auto start = reinterpret_cast<std::uintptr_t>(row.data()) - kKeyBytes;
    for (std::size_t ahead : {1, 2, 3})
        for (std::size_t line : {0, 1, 2})
            prefetch_memory(reinterpret_cast<const void*>(start + ahead * (row.size() + kKeyBytes) +
                                                          line * kLine));
}

/// Seeks a scan's iterator past the tombstones recorded in DeletedRanges, and records there any long runs of tombstones
/// that the scan had to step over.
class TombstoneSkipper {
  public:
    /// `span` must outlive the skipper, and must not change after start().
    TombstoneSkipper(DeletedRanges& ranges, const KeySpan& span, Direction direction, Timestamp at)
        : ranges_(ranges), span_(span), direction_(direction), at_(at) {}
    ~TombstoneSkipper() {
        if (total_ > 0) ranges_.count_tombstones(total_);
    }
    TombstoneSkipper(const TombstoneSkipper&) = delete;

    /// Positions the iterator at the start of the scan.
    void start(StoreIterator& rows) {
        edge_ = is_forward() ? span_.start : span_.end;
        if (std::optional<KeySpan> known = ranges_.find(edge_, direction_, at_)) {
            edge_ = std::move(is_forward() ? known->end : known->start);
            follows_range_ = true;
        }
        seek_to_edge(rows);
    }

    /// Advances the iterator from a key that is deleted at the scan's timestamp. Fails with the cancellation error if
    /// the running statement is cancelled during a long run.
    Status skip(StoreIterator& rows) {
        const std::string_view key = rows.key();
        if (tombstones_ > 0 && index_of_key(key) != index_of_key(reached_)) TRY(end_run());
        ++total_;
        const bool is_first = tombstones_++ == 0;
        if (is_first && (!starts_at_edge_ || index_of_key(key) != index_of_key(edge_))) {
            edge_ = key;
            if (!is_forward()) edge_ += '\0';
            follows_range_ = false;
        }
        // Single tombstones between rows are common, and must not cost a lookup each.
        if ((is_first && starts_at_edge_) || tombstones_ % kMinRun == 4) {
            (reached_ = key) += '\0';
            if (std::optional<KeySpan> known =
                    ranges_.find(is_forward() ? key : reached_, direction_, at_)) {
                // The gap between two ranges is recorded however short it is, so that they can merge.
                if (follows_range_ || tombstones_ >= kMinRun)
                    TRY(record_up_to(is_forward() ? known->start : known->end));
                edge_ = std::move(is_forward() ? known->end : known->start);
                follows_range_ = true;
                seek_to_edge(rows);
                return {};
            }
        }
        reached_ = key;
        if (is_forward()) reached_ += '\0';
        if (tombstones_ == kMaxRun) {
            TRY(record_run());
            edge_ = reached_;
            starts_at_edge_ = follows_range_ = true;
            if (const StatementUse* use = StatementMeter::running_use();
                use && use->stop.is_cancelled())
                return use->stop.error();
        }
        if (is_forward())
            rows.next();
        else
            rows.previous();
        return {};
    }

    /// Ends the current run of tombstones. Must be called when the iterator reaches any other key, or its end.
    Status end_run() {
        starts_at_edge_ = false;
        return tombstones_ == 0 ? Status() : record_run();
    }

  private:
    /// The shortest run of tombstones that is worth recording: a seek costs about as much as this many iterator steps.
    static constexpr std::size_t kMinRun = 16;
    /// A run of tombstones is recorded when it reaches this length. Recording reads the run again, so it should still
    /// be in the processor's cache.
    static constexpr std::size_t kMaxRun = 4096;

    bool is_forward() const { return direction_ == Direction::kForward; }
    void seek_to_edge(StoreIterator& rows) {
        if (is_forward())
            rows.seek(edge_);
        else
            rows.seek_before(edge_);
        starts_at_edge_ = true;
        tombstones_ = 0;
    }

    Status record_run() {
        return std::exchange(tombstones_, 0) >= kMinRun ? record_up_to(reached_) : Status();
    }

    Status record_up_to(const std::string& far_edge) {
        return ranges_.record(is_forward() ? KeySpan{edge_, far_edge} : KeySpan{far_edge, edge_});
    }

    DeletedRanges& ranges_;
    const KeySpan& span_;
    const Direction direction_;
    const Timestamp at_;
    // The current run of tombstones is [edge_, reached_) in a forward scan and [reached_, edge_) in a reverse scan.
    std::string edge_, reached_;
    std::size_t tombstones_ = 0, total_ = 0;  // tombstones in the current run; in the whole scan
    bool starts_at_edge_ = false;             // no row between edge_ and the iterator
    bool follows_range_ = false;              // edge_ is the end of a known range
};

class MvccCursor final : public ScanCursor {
  public:
    MvccCursor(MvccStore& store, OrderedStore& engine, ShortScanCache& regions, KeySpan span,
               Timestamp at, Direction direction)
        : store_(store),
          engine_(engine),
          regions_(regions),
          span_(std::move(span)),
          at_(at),
          direction_(direction),
          tombstones_(store.deleted_ranges(), span_, direction, at) {}

    Status next(KeyValueBatch& batch, std::size_t max_rows) override {
        batch.clear();
        if (!iterator_ && max_rows == 1 && TRY(look_up_first(batch))) return {};
        if (!iterator_) start(batch);
        while (batch.pending() == 0 && iterator_->valid()) {
            loan_.reset();
            if (auto blocks = iterator_->lend()) {
                loan_ = std::make_shared<Loan>();
                loan_->blocks = std::move(blocks);
            }
            batch.set_loan(loan_);
            TRY(fill(batch, max_rows));
            if (max_rows == 0) break;
        }
        batch.finish();
        if (iterator_->valid()) return {};
        TRY(iterator_->status());
        return tombstones_.end_run();
    }

  private:
    struct Loan {
        std::shared_ptr<const void> blocks;
        std::size_t bytes = 0;  // all rows scanned, visible or not
        Arena older;            // rows from the history
    };
    /// Limits the bytes pinned per batch, so that they stay in the CPU cache until they are used.
    static constexpr std::size_t kMaxLent = 1u << 20;

    Status fill(KeyValueBatch& batch, std::size_t max_rows) {
        while (!batch.full(max_rows) && iterator_->valid() &&
               !(loan_ && loan_->bytes >= kMaxLent)) {
            const auto [stamp, value] = iterator_->stamped_value();
            const VersionHead head = TRY(read_version_head(value, {stamp}));
            if (loan_) {
                loan_->bytes += value.size();
                prefetch_next_rows(value);
            }
            if (head.deleted && head.timestamp <= at_) {
                TRY(tombstones_.skip(*iterator_));
                continue;
            }
            TRY(tombstones_.end_run());
            TRY(add_current(head, value.substr(VersionHead::kBytes), batch));
            if (direction_ == Direction::kForward) {
                iterator_->next();
            } else {
                iterator_->previous();
            }
        }
        return {};
    }

    /// Reads the first row with a point lookup if ShortScanCache knows its key, as is typical for inverted index searches.
    /// Returns false if an iterator is needed.
    Result<bool> look_up_first(KeyValueBatch& batch) {
        const std::optional<std::string> key =
            direction_ == Direction::kForward ? regions_.first_key(span_) : std::nullopt;
        RowBuffer row;
        if (!key || !TRY(store_.get(*key, at_, row))) return false;
        batch.add(*key, row.view());
        batch.finish();
        (span_.start = *key) += '\0';
        return true;
    }

    void start(const KeyValueBatch& batch) {
        const bool lends = batch.takes_loans() && direction_ == Direction::kForward;
        iterator_ = regions_.iterate(span_, batch.reads_once() ? Caching::kNoFill
                                            : lends            ? Caching::kLend
                                                               : Caching::kKeep);
        tombstones_.start(*iterator_);
    }

    Status add_current(const VersionHead& head, std::string_view row, KeyValueBatch& batch) {
        if (head.timestamp > at_) [[unlikely]] {
            if (!history_) history_.emplace(engine_);
            if (!TRY(history_->get(iterator_->key(), at_, row))) return {};
            if (loan_) {
                row = loan_->older.copy(row);
                loan_->bytes += row.size();
            }
        }
        if (loan_)
            batch.add_lent(iterator_->key(), row);
        else
            batch.add(iterator_->key(), row);
        return {};
    }

    MvccStore& store_;
    OrderedStore& engine_;
    ShortScanCache& regions_;
    KeySpan span_;
    Timestamp at_;
    Direction direction_;
    TombstoneSkipper tombstones_;
    std::unique_ptr<StoreIterator> iterator_;
    std::optional<HistoryReader> history_;
    std::shared_ptr<Loan> loan_;
};

}  // namespace

std::unique_ptr<ScanCursor> MvccStore::scan(KeySpan span, Timestamp at, Direction direction) {
    return std::make_unique<MvccCursor>(*this, *engine_, rows_->regions(), std::move(span), at,
                                        direction);
}

}  // namespace aerolith

#include <optional>

#include "common/prefetch.h"
#include "storage/cache/row_cache.h"
#include "storage/mvcc/history_reader.h"
#include "storage/mvcc/mvcc_format.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/mvcc/tombstone_skipper.h"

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

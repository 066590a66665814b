#include "txn/writes/merged_cursor.h"

namespace aerolith {

MergedCursor::MergedCursor(std::unique_ptr<ScanCursor> base, const WriteSet& own, KeySpan span,
                           Direction direction, CommandId visible_before)
    : base_(std::move(base)),
      own_(own),
      span_(std::move(span)),
      direction_(direction),
      visible_before_(visible_before) {}

Status MergedCursor::fetch_own(std::size_t max_rows) {
    // A run of deletions yields no rows and each fetch has to seek, so the batch size grows with the run.
    constexpr std::size_t kMaxGrowth = 2048;
    fetch_rows_ = std::max(max_rows, std::min(2 * fetch_rows_, kMaxGrowth));
    own_rows_.clear();
    own_deleted_.clear();
    own_at_ = 0;
    TRY(own_.scan(span_, direction_, visible_before_,
                  [&](std::string_view key, std::optional<std::string_view> row) {
                      own_rows_.add(key, row.value_or(std::string_view()));
                      own_deleted_.push_back(!row);
                      return !own_rows_.full(fetch_rows_);
                  }));
    own_done_ = !own_rows_.full(fetch_rows_);
    own_rows_.finish();
    if (own_done_) return {};
    const std::string_view last = own_rows_.key(own_rows_.size() - 1);
    if (direction_ == Direction::kForward)
        span_.start = KeySpan::of_key(last).end;
    else
        span_.end = last;
    return {};
}

Status MergedCursor::next(KeyValueBatch& batch, std::size_t max_rows) {
    if (own_at_ == own_rows_.size() && !own_done_ && max_rows > 0) TRY(fetch_own(max_rows));
    if (own_at_ == own_rows_.size() && base_at_ == base_rows_.size() && !base_done_)
        return base_->next(batch, max_rows);
    batch.clear();
    if (batch.reads_once()) base_rows_.read_once();
    while (!batch.full(max_rows)) {
        if (base_at_ == base_rows_.size() && !base_done_) {
            TRY(base_->next(base_rows_, max_rows));
            base_at_ = 0;
            base_done_ = base_rows_.empty();
        }
        if (own_at_ == own_rows_.size() && !own_done_) TRY(fetch_own(max_rows));
        const bool has_base = base_at_ < base_rows_.size(), has_own = own_at_ < own_rows_.size();
        if (!has_own && !has_base) break;
        if (!has_own || (has_base && before(base_rows_.key(base_at_), own_rows_.key(own_at_)))) {
            batch.add(base_rows_.key(base_at_), base_rows_.value(base_at_));
            ++base_at_;
            continue;
        }
        const std::size_t own = own_at_++;
        if (has_base && base_rows_.key(base_at_) == own_rows_.key(own)) ++base_at_;
        if (!own_deleted_[own]) batch.add(own_rows_.key(own), own_rows_.value(own));
    }
    batch.finish();
    return {};
}

}  // namespace aerolith

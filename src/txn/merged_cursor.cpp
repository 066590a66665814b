#include "txn/merged_cursor.h"

namespace aerolith {

MergedCursor::MergedCursor(std::unique_ptr<ScanCursor> base, const WriteSet& own, KeySpan span,
                           Direction direction, CommandId visible_before)
    : base_(std::move(base)),
      own_(own),
      span_(std::move(span)),
      direction_(direction),
      visible_before_(visible_before) {}

void MergedCursor::fetch_own(std::size_t most) {
    own_rows_.clear();
    own_at_ = 0;
    own_.scan(span_, direction_, visible_before_,
              [&](std::string_view key, const WriteSet::Version* version) {
                  if (version) own_rows_.push_back({key, version});
                  return own_rows_.size() < most;
              });
    own_done_ = own_rows_.size() < most;
    if (own_done_) return;
    if (direction_ == Direction::kForward)
        span_.start = KeySpan::of_key(own_rows_.back().key).end;
    else
        span_.end = own_rows_.back().key;
}

Status MergedCursor::next(KeyValueBatch& batch, std::size_t max_rows) {
    if (own_at_ == own_rows_.size() && !own_done_ && max_rows > 0) fetch_own(max_rows);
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
        if (own_at_ == own_rows_.size() && !own_done_) fetch_own(max_rows);
        const bool has_base = base_at_ < base_rows_.size(), has_own = own_at_ < own_rows_.size();
        if (!has_own && !has_base) break;
        if (!has_own || (has_base && before(base_rows_.key(base_at_), own_rows_[own_at_].key))) {
            batch.add(base_rows_.key(base_at_), base_rows_.value(base_at_));
            ++base_at_;
            continue;
        }
        const auto [key, version] = own_rows_[own_at_++];
        if (has_base && base_rows_.key(base_at_) == key) ++base_at_;
        if (!version->deleted()) batch.add(key, version->row());
    }
    batch.finish();
    return {};
}

}  // namespace aerolith

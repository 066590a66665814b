#include "executor/bitmap/key_list_cursor.h"

namespace aerolith {
namespace {

/// A point lookup costs as much as skipping this many rows in a scan.
constexpr std::size_t kRowsPerLookup = 12;
/// Batch size of a trial scan, and the minimum number of keys for trying one.
constexpr std::size_t kRowsOfTrial = 128;

}  // namespace

KeyListCursor::KeyListCursor(std::span<const std::string_view> keys, ExecContext& context)
    : keys_(keys), context_(context), may_be_close_(keys.size() >= kRowsOfTrial) {
    scanned_.take_loans();
}

Status KeyListCursor::next(KeyValueBatch& batch, std::size_t max_rows) {
    batch.clear();
    while (batch.pending() == 0 && at_ < keys_.size()) {
        TRY(context_.eval.check_interrupts());
        if (may_be_close_) TRY(pick_from_scan(batch, max_rows));
        if (!may_be_close_) TRY(look_up(batch, max_rows));
    }
    batch.finish();
    return {};
}

Status KeyListCursor::pick_from_scan(KeyValueBatch& batch, std::size_t max_rows) {
    auto rows = TRY(context_.scan({std::string(keys_[at_]), KeySpan::of_key(keys_.back()).end}));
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

Status KeyListCursor::look_up(KeyValueBatch& batch, std::size_t max_rows) {
    for (; at_ < keys_.size() && !batch.full(max_rows); ++at_) {
        if (TRY(context_.transaction.get(context_.snapshot, keys_[at_], row_, &context_.reads(),
                                         keys_.subspan(at_ + 1))))
            batch.add(keys_[at_], row_.view());
    }
    return {};
}

}  // namespace aerolith

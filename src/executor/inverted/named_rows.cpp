#include "executor/inverted/named_rows.h"

#include "executor/operators/lookup_ahead.h"
#include "executor/rows/table_format.h"

namespace aerolith {
namespace {

/// A look-up costs as much as passing so many rows in a scan.
constexpr std::size_t kRowsPerLookup = 12;
/// A scan is tried with so many rows, and for at least as many keys.
constexpr std::size_t kRowsOfTrial = 128;

}  // namespace

NamedRows::NamedRows(const RelationDescriptor& table, RowCursorPtr names, ExecContext& context)
    : table_(table), names_(std::move(names)), context_(context) {
    scanned_.take_loans();
}

Status NamedRows::next(KeyValueBatch& batch, std::size_t max_rows) {
    batch.clear();
    while (batch.pending() == 0) {
        TRY(context_.eval.check_interrupts());
        if (at_ == keys_.size()) TRY(read_names(max_rows));
        if (keys_.empty()) break;
        if (may_be_close_) TRY(pick_from_scan(batch, max_rows));
        if (!may_be_close_) TRY(look_up(batch, max_rows));
    }
    batch.finish();
    return {};
}

Status NamedRows::read_names(std::size_t count) {
    keys_.clear();
    at_ = 0;
    const std::string prefix = index_prefix(table_.storage);
    while (names_ && keys_.size() < count) {
        if (!TRY(names_->seek(position_))) {
            names_.reset();
            break;
        }
        position_ = names_->row();
        keys_.push_back(prefix + position_);
        position_ += '\0';
    }
    may_be_close_ = keys_.size() >= kRowsOfTrial;
    ahead_.reset();
    return {};
}

Status NamedRows::pick_from_scan(KeyValueBatch& batch, std::size_t max_rows) {
    auto rows =
        TRY(context_.transaction.scan(context_.snapshot, {keys_[at_], keys_.back() + '\0'}));
    while (may_be_close_ && at_ < keys_.size() && !batch.full(max_rows)) {
        TRY(rows->next(scanned_, kRowsOfTrial));
        if (scanned_.empty()) at_ = keys_.size();
        const std::size_t first = at_;
        for (std::size_t i = 0; i < scanned_.size() && !batch.full(max_rows); ++i) {
            while (at_ < keys_.size() && keys_[at_] < scanned_.key(i)) ++at_;
            if (at_ == keys_.size() || keys_[at_] != scanned_.key(i)) continue;
            batch.add(keys_[at_++], scanned_.value(i));
        }
        // Long rows come fewer at a time, and cost more to pass.
        may_be_close_ = (at_ - first) * kRowsPerLookup >= kRowsOfTrial;
    }
    return {};
}

Status NamedRows::look_up(KeyValueBatch& batch, std::size_t max_rows) {
    Transaction& transaction = context_.transaction;
    if (!ahead_ && may_be_away(table_)) {
        ahead_.emplace().clear(context_.snapshot.timestamp);
        TRY(transaction.get_ahead(context_.snapshot,
                                  {keys_.begin() + static_cast<std::ptrdiff_t>(at_), keys_.end()},
                                  *ahead_));
    }
    for (; at_ < keys_.size() && !batch.full(max_rows); ++at_) {
        if (TRY(transaction.get(context_.snapshot, keys_[at_], row_, ahead_ ? &*ahead_ : nullptr)))
            batch.add(keys_[at_], row_.view());
    }
    return {};
}

}  // namespace aerolith

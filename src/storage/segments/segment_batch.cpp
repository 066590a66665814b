#include "storage/segments/segment_batch.h"
#include "common/short_bytes.h"

#include <numeric>

namespace aerolith {

bool SegmentBatch::may_have(std::size_t column, std::int64_t low, std::int64_t high) const {
    if (block_->columns[column].may_have(low, high)) return true;
    return std::ranges::any_of(patches_, [&](const Patch& patch) {
        const RowValue value = segment_->shape().value(patch.row, column);
        if (value.is_null) return false;
        const std::int64_t integer = signed_integer(value.bytes);
        return integer >= low && integer <= high;
    });
}

Vector SegmentBatch::column(std::size_t column, Type type, Physical physical) const {
    if (const Dictionary* dictionary = segment_->dictionary(column)) {
        Vector values = coded_column(column, *dictionary);
        values.set_type(type);
        return values;
    }
    Vector values(type, physical, count_);
    if (physical == Physical::kBytes) values.keep_alive(segment_);
    block_->columns[column].unpack(rows(), values);
    patch(column, values);
    return values;
}

Vector SegmentBatch::coded_column(std::size_t column, const Dictionary& dictionary) const {
    auto codes = std::make_shared<Selection>();
    block_->columns[column].unpack_codes(rows(), *codes);
    const bool has_codes = std::ranges::all_of(patches_, [&](const Patch& patch) {
        const auto code = dictionary.find(segment_->shape().value(patch.row, column));
        if (code) (*codes)[patch.at] = *code;
        return code.has_value();
    });
    if (has_codes) return dictionary.entries().slice(codes);
    const VectorView entries = dictionary.entries().view();
    Vector values(dictionary.entries().type(), Physical::kBytes, count_);
    values.keep_alive(segment_);
    auto* texts = values.data<std::string_view>();
    for (std::size_t row = 0; row < count_; ++row) {
        texts[row] = entries.get_at<std::string_view>((*codes)[row]);
        if (entries.is_null((*codes)[row])) values.set_null(row);
    }
    patch(column, values);
    return values;
}

void SegmentBatch::patch(std::size_t column, Vector& values) const {
    if (patches_.empty()) return;
    const bool is_bytes = values.physical() == Physical::kBytes;
    if (is_bytes) values.keep_alive(delta_);
    for (const auto [at, row] : patches_) {
        const RowValue value = segment_->shape().value(row, column);
        if (value.is_null) {
            values.set_null(at);
            continue;
        }
        if (values.has_nulls()) values.writable_nulls()[at / 64] &= ~(std::uint64_t{1} << at % 64);
        if (is_bytes)
            values.data<std::string_view>()[at] = value.bytes;
        else
            value.bytes.copy(values.data<char>() + at * value.bytes.size(), value.bytes.size());
    }
}

void SegmentBatch::select(const Selection& kept) {
    auto next = kept.begin();
    std::size_t patches = 0;
    for (const auto [at, row] : patches_) {
        next = std::lower_bound(next, kept.end(), at);
        if (next != kept.end() && *next == at)
            patches_[patches++] = {static_cast<std::uint32_t>(next - kept.begin()), row};
    }
    patches_.resize(patches);
    const BlockRows before = rows();
    if (picked_.empty()) picked_.resize(kept.size());
    for (std::size_t i = 0; i < kept.size(); ++i) picked_[i] = before[kept[i]];
    count_ = static_cast<std::uint32_t>(kept.size());
}

SegmentCursor::SegmentCursor(SegmentPtr segment, std::shared_ptr<Delta> delta, const KeySpan& span,
                             Timestamp at)
    : segment_(std::move(segment)),
      delta_(std::move(delta)),
      all_changes_(delta_->changes(*segment_)),
      at_(at),
      row_(segment_->find(span.start).row),
      end_(segment_->find(span.end).row) {
    auto first_from = [this](std::string_view key) {
        return std::ranges::lower_bound(*all_changes_, key, {}, &Delta::Change::key);
    };
    changes_ = {first_from(span.start), first_from(span.end)};
}

/// The version that the snapshot sees of the next key that it sees one of; it stays the next.
const Delta::Change* SegmentCursor::next_change() {
    for (; !changes_.empty(); changes_ = changes_.subspan(1)) {
        if (changes_[0].commit > at_) continue;
        if (changes_.size() == 1 || changes_[1].commit > at_ || changes_[1].key != changes_[0].key)
            return &changes_[0];
    }
    return nullptr;
}

/// Empty, and of the block at hand.
void SegmentCursor::start(SegmentBatch& batch) const {
    if (batch.segment_ != segment_) batch.segment_ = segment_;
    if (batch.delta_ != delta_) batch.delta_ = delta_;
    batch.block_ = &segment_->blocks()[block_];
    batch.count_ = 0;
    batch.picked_.clear();
    batch.patches_.clear();
}

Status SegmentCursor::next(SegmentBatch& batch) {
    const std::vector<Segment::Block>& blocks = segment_->blocks();
    batch.count_ = 0;
    while (batch.count_ == 0 && (row_ < end_ || next_change())) {
        while (block_ + 1 < blocks.size() && blocks[block_ + 1].first <= row_) ++block_;
        start(batch);
        TRY(fill(batch, std::min(end_, batch.block_->first + batch.block_->rows)));
    }
    return {};
}

Status SegmentCursor::pick(std::span<const std::string_view>& keys, SegmentBatch& batch) {
    const std::vector<Segment::Block>& blocks = segment_->blocks();
    while (block_ + 1 < blocks.size() && compare_short(blocks[block_ + 1].first_key, keys[0]) <= 0)
        ++block_;
    start(batch);
    const Segment::Block& block = *batch.block_;
    for (std::uint32_t row = 0; !keys.empty() && batch.count_ < kVectorSize;
         keys = keys.subspan(1)) {
        const std::string_view key = keys[0];
        bool is_there = false;
        if (block.rows > 0 && (row > 0 || compare_short(key, block.first_key) >= 0))
            std::tie(row, is_there) = block.find(key, row);
        if (row == block.rows && block_ + 1 < blocks.size() &&
            compare_short(blocks[block_ + 1].first_key, key) <= 0)
            break;
        if (changes_.empty()) {
            if (is_there) batch.picked_.push_back(row);
            batch.count_ += is_there;
            continue;
        }
        const Delta::Change* change = next_change();
        for (; change && change->key < key; change = next_change()) changes_ = changes_.subspan(1);
        if (change && change->key != key) change = nullptr;
        if (change ? change->deleted : !is_there) continue;
        if (change) {
            TRY(segment_->shape().check(change->row));
            batch.patches_.push_back({batch.count_, change->row});
        }
        batch.picked_.push_back(change ? 0 : row);
        ++batch.count_;
    }
    return {};
}

/// With the rows before `end` and the changes among them, and those behind the last row of all.
Status SegmentCursor::fill(SegmentBatch& batch, std::uint32_t end) {
    const std::uint32_t first = batch.block_->first;
    batch.from_ = row_ - first;
    Selection& picked = batch.picked_;
    bool follows = true;  // only rows of the block, or new versions of them, and none left out
    auto stop_following = [&] {
        if (!std::exchange(follows, false)) return;
        picked.resize(batch.count_);
        std::iota(picked.begin(), picked.end(), batch.from_);
    };
    auto take_rows_before = [&](std::uint32_t row) {
        const auto count = std::min<std::uint32_t>(row - row_, kVectorSize - batch.count_);
        for (std::uint32_t i = 0; i < count && !follows; ++i) picked.push_back(row_ + i - first);
        batch.count_ += count;
        row_ += count;
    };
    while (const Delta::Change* change = next_change()) {
        if (change->place.row >= end && end < end_) break;
        take_rows_before(change->place.row);
        if (batch.count_ == kVectorSize) return {};
        if (change->deleted == change->place.is_taken) stop_following();
        row_ += change->place.is_taken;
        changes_ = changes_.subspan(1);
        if (change->deleted) continue;
        TRY(segment_->shape().check(change->row));
        batch.patches_.push_back({batch.count_++, change->row});
        if (!follows) picked.push_back(0);
    }
    take_rows_before(end);
    return {};
}

}  // namespace aerolith

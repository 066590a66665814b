#include "storage/segments/segment_batch.h"
#include "common/assert.h"
#include "common/short_bytes.h"
#include "types/numeric/small_numeric.h"

#include <algorithm>
#include <numeric>

namespace aerolith {
namespace {

void clear_null(Vector& values, std::size_t row) {
    if (values.has_nulls()) values.writable_nulls()[row / 64] &= ~(std::uint64_t{1} << row % 64);
}

/// Fast path for a block of consecutive keys: appends the rows of the leading `keys` that it contains and returns their
/// number. Returns 0 for any other block.
[[gnu::flatten]] std::size_t pick_run(const SegmentKeys::Block& block,
                                      std::span<const std::string_view> keys, Selection& out) {
    const std::size_t size = block.first_key.size(), rows = block.rows;
    if (block.key_width == 0 || block.greatest_key - block.min_key != rows - 1 || size < 8)
        return 0;
    // The block's keys differ only in their last eight bytes.
    const std::string_view head(block.first_key.data(), size - 8);
    const auto first = load_big<std::uint64_t>(head.end());
    for (const std::string_view key : keys.first(std::min(keys.size(), kVectorSize))) {
        if (key.size() != size || !equal_short({key.data(), head.size()}, head)) break;
        const std::uint64_t row = load_big<std::uint64_t>(key.end() - 8) - first;
        if (row >= rows) break;
        out.push_back(static_cast<std::uint32_t>(row));
    }
    return out.size();
}

}  // namespace

bool SegmentBatch::each_patch(std::size_t column, const auto& visit) const {
    return std::ranges::all_of(patches_, [&](const Patch& patch) {
        return !patch.change->differs.has(column) ||
               visit(patch.at, segment_->shape->value(patch.change->row, column));
    });
}

bool SegmentBatch::may_have(std::size_t column, std::int64_t low, std::int64_t high) const {
    DEBUG_ASSERT(segment_->columns[column]);
    return segment_->columns[column]->may_have(block_, low, high) ||
           !each_patch(column, [&](std::uint32_t, const RowValue& value) {
               return value.is_null || signed_integer(value.bytes) < low ||
                      signed_integer(value.bytes) > high;
           });
}

Vector SegmentBatch::column(std::size_t column, Type type, Physical physical) const {
    DEBUG_ASSERT(segment_->columns[column]);
    const SegmentColumn& packed = *segment_->columns[column];
    if (packed.form() == SegmentColumn::Form::kDecimals) return decimal_column(column, type);
    if (packed.form() == SegmentColumn::Form::kCodes) {
        Vector values = coded_column(column);
        values.set_type(type);
        return values;
    }
    Vector values(type, physical, count_);
    if (physical == Physical::kBytes) values.keep_alive(segment_->columns[column]);
    packed.unpack(block_, rows(), values);
    patch(column, values);
    return values;
}

void SegmentBatch::keys(KeyValueBatch& out) const {
    const SegmentKeys::Block& block = segment_->keys->blocks()[block_];
    std::string key(block.first_key, 0, block.prefix_size);
    auto patch = patches_.begin();
    out.clear();
    for (std::uint32_t at = 0; at < count_; ++at) {
        if (patch != patches_.end() && patch->at == at) {
            out.add(patch++->change->key, {});
            continue;
        }
        const std::string_view rest = block.keys.at(rows()[at]);
        key.resize(block.prefix_size + rest.size());
        copy_short(key.data() + block.prefix_size, rest);
        out.add(key, {});
    }
    out.finish();
}

Vector SegmentBatch::coded_column(std::size_t column) const {
    const Dictionary& dictionary = segment_->columns[column]->dictionary();
    auto codes = std::make_shared<Selection>(count_);
    segment_->columns[column]->unpack_integers(block_, rows(), sizeof(std::uint32_t),
                                               codes->data());
    const bool has_codes = each_patch(column, [&](std::uint32_t at, const RowValue& value) {
        const std::optional<std::uint32_t> code = dictionary.find(value);
        if (code) (*codes)[at] = *code;
        return code.has_value();
    });
    if (has_codes) return dictionary.entries().slice(codes);
    const VectorView entries = dictionary.entries().view();
    Vector values(dictionary.entries().type(), Physical::kBytes, count_);
    values.keep_alive(dictionary.entries());
    auto* texts = values.data<std::string_view>();
    for (std::size_t row = 0; row < count_; ++row) {
        texts[row] = entries.get_at<std::string_view>((*codes)[row]);
        if (entries.is_null((*codes)[row])) values.set_null(row);
    }
    patch(column, values);
    return values;
}

Vector SegmentBatch::decimal_column(std::size_t column, Type type) const {
    const SegmentColumn& packed = *segment_->columns[column];
    DecimalForm form = packed.decimal_form(block_);
    Vector values(type, Physical::kBytes, count_);
    std::int64_t* integers = values.make_decimals(count_, form);
    packed.unpack_integers(block_, rows(), sizeof *integers, integers);
    packed.unpack_nulls(block_, rows(), values);
    const bool are_decimals = each_patch(column, [&](std::uint32_t at, const RowValue& value) {
        if (value.is_null) return values.set_null(at), true;
        const std::optional<SmallNumeric> small = SmallNumeric::decode(value.bytes);
        if (!small || small->scale != form.scale) return false;
        clear_null(values, at);
        integers[at] = small->value;
        form.bits = std::max(form.bits, magnitude_bits(small->value));
        return true;
    });
    values.make_decimals(count_, form);
    if (!are_decimals) patch(column, values);
    return values;
}

void SegmentBatch::patch(std::size_t column, Vector& values) const {
    if (patches_.empty()) return;
    const bool is_bytes = values.physical() == Physical::kBytes;
    if (is_bytes) values.keep_alive(delta_);
    each_patch(column, [&](std::uint32_t at, const RowValue& value) {
        if (value.is_null) return values.set_null(at), true;
        clear_null(values, at);
        if (is_bytes)
            values.data<std::string_view>()[at] = value.bytes;
        else
            copy_short(values.data<char>() + at * value.bytes.size(), value.bytes);
        return true;
    });
}

void SegmentBatch::select(const Selection& kept) {
    DEBUG_ASSERT(std::ranges::is_sorted(kept));
    DEBUG_ASSERT(kept.empty() || kept.back() < count_);
    auto next = kept.begin();
    std::size_t patches = 0;
    for (const auto [at, change] : patches_) {
        next = std::lower_bound(next, kept.end(), at);
        if (next != kept.end() && *next == at)
            patches_[patches++] = {static_cast<std::uint32_t>(next - kept.begin()), change};
    }
    patches_.resize(patches);
    if (picked_.empty()) {
        picked_ = kept;
        if (from_ > 0) std::ranges::for_each(picked_, [from = from_](auto& row) { row += from; });
    } else {
        std::ranges::transform(kept, picked_.begin(),
                               [of = picked_.data()](auto i) { return of[i]; });
    }
    count_ = static_cast<std::uint32_t>(kept.size());
}

SegmentCursor::SegmentCursor(SegmentPtr segment, std::shared_ptr<Delta> delta, const KeySpan& span,
                             Timestamp at, ColumnMask wanted)
    : segment_(std::move(segment)),
      delta_(std::move(delta)),
      all_changes_(segment_->keys->has_keys() ? delta_->changes(*segment_)
                                              : std::make_shared<const Delta::Changes>()),
      at_(at),
      wanted_(wanted),
      row_(span.start == segment_->span.start ? 0 : segment_->keys->find(span.start).row),
      end_(span.end == segment_->span.end ? segment_->rows() : segment_->keys->find(span.end).row),
      block_(segment_->keys->block_of(row_)) {
    DEBUG_ASSERT(at >= segment_->newest);
    DEBUG_ASSERT(segment_->is_loaded(wanted, false));
    auto first_from = [this](std::string_view key) {
        return std::ranges::lower_bound(all_changes_->all, key, {}, &PlacedChange::key);
    };
    changes_ = {first_from(span.start), first_from(span.end)};
    has_changes_ = !changes_.empty();
    if (all_changes_->are_updates && !all_changes_->differ.meets(wanted)) changes_ = {};
}

/// Returns, without consuming it, the next change that is the snapshot's version of its key and differs from the
/// segment. Returns nullptr if there is none.
const PlacedChange* SegmentCursor::next_change() {
    for (; !changes_.empty(); changes_ = changes_.subspan(1)) {
        const PlacedChange& change = changes_[0];
        if (change.commit > at_ || (change.is_update() && !change.differs.meets(wanted_))) continue;
        if (changes_.size() == 1 || changes_[1].place.row != change.place.row ||
            changes_[1].commit > at_ || changes_[1].key != change.key)
            return &change;
    }
    return nullptr;
}

/// Resets `batch` to an empty batch of the current block.
void SegmentCursor::start(SegmentBatch& batch) const {
    if (batch.segment_ != segment_) batch.segment_ = segment_;
    if (batch.delta_ != delta_) batch.delta_ = delta_;
    if (batch.changes_ != all_changes_) batch.changes_ = all_changes_;
    batch.block_ = block_;
    batch.count_ = 0;
    batch.picked_.clear();
    batch.patches_.clear();
}

Status SegmentCursor::next(SegmentBatch& batch) {
    const std::vector<SegmentKeys::Block>& blocks = segment_->keys->blocks();
    batch.count_ = 0;
    while (batch.count_ == 0 && (row_ < end_ || next_change())) {
        while (block_ + 1 < blocks.size() && blocks[block_ + 1].first <= row_) ++block_;
        start(batch);
        TRY(fill(batch, std::min(end_, blocks[block_].first + blocks[block_].rows)));
    }
    return {};
}

Status SegmentCursor::pick(std::span<const std::string_view>& keys, SegmentBatch& batch) {
    DEBUG_ASSERT(!keys.empty() && std::ranges::is_sorted(keys));
    DEBUG_ASSERT(segment_->span.contains(keys.front()) && segment_->span.contains(keys.back()));
    const std::vector<SegmentKeys::Block>& blocks = segment_->keys->blocks();
    while (block_ + 1 < blocks.size() && compare_short(blocks[block_ + 1].first_key, keys[0]) <= 0)
        ++block_;
    start(batch);
    const SegmentKeys::Block& block = blocks[block_];
    if (const std::size_t run = changes_.empty() ? pick_run(block, keys, batch.picked_) : 0) {
        batch.count_ = static_cast<std::uint32_t>(run);
        keys = keys.subspan(run);
        return {};
    }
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
        const PlacedChange* change = next_change();
        for (; change && change->key < key; change = next_change()) changes_ = changes_.subspan(1);
        if (change && change->key != key) change = nullptr;
        if (change ? change->deleted : !is_there) continue;
        if (change) {
            TRY(segment_->shape->check(change->row));
            batch.patches_.push_back({batch.count_, change});
        }
        batch.picked_.push_back(is_there ? row : 0);
        ++batch.count_;
    }
    return {};
}

/// Fills `batch` with the rows before `end`, merged with the changes among them and, at the end of the span, with any
/// remaining changes.
Status SegmentCursor::fill(SegmentBatch& batch, std::uint32_t end) {
    const std::uint32_t first = segment_->keys->blocks()[block_].first;
    batch.from_ = row_ - first;
    Selection& picked = batch.picked_;
    bool follows = true;  // true while the rows are consecutive in the block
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
    while (const PlacedChange* change = next_change()) {
        if (change->place.row >= end && end < end_) break;
        take_rows_before(change->place.row);
        if (batch.count_ == kVectorSize) return {};
        if (change->deleted == change->place.is_taken) stop_following();
        row_ += change->place.is_taken;
        changes_ = changes_.subspan(1);
        if (change->deleted) continue;
        TRY(segment_->shape->check(change->row));
        batch.patches_.push_back({batch.count_++, change});
        if (!follows) picked.push_back(change->place.is_taken ? change->place.row - first : 0);
    }
    take_rows_before(end);
    return {};
}

}  // namespace aerolith

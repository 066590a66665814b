#include "storage/spill/spill_run.h"

namespace aerolith {

Result<SpillBlockPtr> SpillBlockCache::read(const SpillSection& section, std::size_t number) {
    constexpr std::size_t kMaxCachedBytes = 64u << 10;
    Slot& slot = slots_[(section.id * 17 + number) % slots_.size()];
    {
        const std::lock_guard lock(mutex_);
        if (slot.section == section.id && slot.number == number) return slot.block;
    }
    SpillBlockPtr block = TRY(section.read(number));
    const std::lock_guard lock(mutex_);
    if (block->bytes.size() <= kMaxCachedBytes) slot = {section.id, number, block};
    return block;
}

SpillRunCursor::SpillRunCursor(const SpillRun& run, const KeySpan& span, Direction direction,
                               std::uint64_t below, SpillBlockCache& cache)
    : run_(&run),
      span_(&span),
      cache_(&cache),
      below_(below),
      step_(direction == Direction::kForward ? 1 : -1),
      piece_(std::ssize(run.pieces) - 1) {
    if (step_ > 0)
        piece_ = static_cast<std::ptrdiff_t>(run.pieces_before(span.start));
    else if (!span.end.empty())
        piece_ = std::min(piece_, static_cast<std::ptrdiff_t>(run.pieces_before(span.end)));
}

Result<bool> SpillRunCursor::load_next_block() {
    const bool has_end = !span_->end.empty();
    if (block_) {
        if (ends_in_block_) return false;
        block_number_ += step_;
        const SpillSection& section = *run_->pieces[piece_].section;
        if (block_number_ < 0 || std::cmp_equal(block_number_, section.block_count())) {
            block_.reset();
            piece_ += step_;
        }
    }
    if (!block_) {
        for (;; piece_ += step_) {
            if (piece_ < 0 || piece_ >= std::ssize(run_->pieces)) return false;
            const SpillSection& section = *run_->pieces[piece_].section;
            const bool is_after = has_end && section.first_key >= span_->end;
            const bool is_before = section.last_key < span_->start;
            if (step_ > 0 ? is_after : is_before) return false;
            piece_below_ = std::min(below_, run_->pieces[piece_].valid_below);
            if (is_after || is_before || section.min_sequence >= piece_below_) continue;
            block_number_ = static_cast<std::ptrdiff_t>(step_ > 0 ? section.block_of(span_->start)
                                                        : has_end ? section.block_of(span_->end)
                                                                  : section.block_count() - 1);
            break;
        }
    }
    block_ = TRY(cache_->read(*run_->pieces[piece_].section, block_number_));
    const std::vector<SpillEntry>& entries = block_->entries;
    const auto position_of = [&](std::string_view key) {
        return std::ranges::lower_bound(entries, key, {}, &SpillEntry::key) - entries.begin();
    };
    const std::ptrdiff_t first = position_of(span_->start);
    const std::ptrdiff_t last =
        std::max(first, has_end ? position_of(span_->end) : std::ssize(entries));
    ends_in_block_ = step_ > 0 ? last < std::ssize(entries) : first > 0;
    at_ = step_ > 0 ? first : last - 1;
    end_ = step_ > 0 ? last : first - 1;
    return true;
}

Result<bool> SpillRunCursor::next() {
    if (at_ != end_) at_ += step_;
    for (;;) {
        for (; at_ != end_; at_ += step_)
            if (entry().sequence < piece_below_) return true;
        if (!TRY(load_next_block())) return false;
    }
}

}  // namespace aerolith

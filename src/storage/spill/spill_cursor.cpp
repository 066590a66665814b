#include "storage/spill/spill_cursor.h"

#include "common/short_bytes.h"

namespace aerolith {

SpillCursor::SpillCursor(std::vector<SpillPartitionPtr> partitions, KeySpan span,
                         Direction direction, std::uint64_t below, SpillBlockCache& cache,
                         std::size_t skipped_runs)
    : partitions_(std::move(partitions)),
      span_(std::move(span)),
      direction_(direction),
      below_(below),
      cache_(cache),
      skipped_runs_(skipped_runs) {}

bool SpillCursor::precedes(const SpillRunCursor* left, const SpillRunCursor* right) const {
    if (direction_ == Direction::kReverse) std::swap(left, right);
    const int order = compare_short(left->entry().key, right->entry().key);
    return order != 0 ? order < 0 : left->entry().sequence > right->entry().sequence;
}

void SpillCursor::sift_down() {
    for (std::size_t at = 0, child; (child = 2 * at + 1) < heap_.size(); at = child) {
        if (child + 1 < heap_.size() && precedes(heap_[child + 1], heap_[child])) ++child;
        if (!precedes(heap_[child], heap_[at])) return;
        std::swap(heap_[at], heap_[child]);
    }
}

Status SpillCursor::open(const SpillPartition& partition) {
    runs_.clear();
    for (const SpillRun& run : std::span(partition.runs).subspan(skipped_runs_))
        runs_.emplace_back(run, span_, direction_, below_, cache_);
    for (SpillRunCursor& run : runs_)
        if (TRY(run.next())) heap_.push_back(&run);
    // A sorted array is a heap.
    std::ranges::sort(heap_, std::bind_front(&SpillCursor::precedes, this));
    return {};
}

Result<const SpillEntry*> SpillCursor::next() {
    if (!heap_.empty()) {
        if (!TRY(heap_.front()->next())) {
            heap_.front() = heap_.back();
            heap_.pop_back();
        }
        sift_down();
    }
    while (heap_.empty()) {
        if (opened_ == partitions_.size()) return static_cast<const SpillEntry*>(nullptr);
        TRY(open(*partitions_[opened_++]));
    }
    return &heap_.front()->entry();
}

}  // namespace aerolith

#pragma once

#include "storage/spill/spill_run.h"

namespace aerolith {

/// The runs of one index, the oldest first. Immutable but for the counter.
struct SpillPartition {
    std::vector<SpillRun> runs;
    /// The runs from this one on are of similar sizes and are merged together.
    std::size_t first_to_merge = 0;
    /// What that merge costs, and what readers have paid because it has not happened, in filter probes.
    std::uint64_t merge_cost = UINT64_MAX;
    mutable std::atomic<std::uint64_t> wasted{0};
};
using SpillPartitionPtr = std::shared_ptr<const SpillPartition>;

/// Merges the runs of a SpillSet. Forward, the entries of a key come newest first; in reverse, oldest
/// first. It sees the set as it was when the cursor was made, and must not outlive the set.
class SpillCursor {
  public:
    /// `partitions`: in the order in which they are read. Ignores the first `skipped_runs` of each.
    SpillCursor(std::vector<SpillPartitionPtr> partitions, KeySpan span, Direction direction,
                std::uint64_t below, SpillBlockCache& cache, std::size_t skipped_runs = 0);
    SpillCursor(const SpillCursor&) = delete;

    /// Returns the next entry, valid until the next call, or nullptr at the end.
    Result<const SpillEntry*> next();

  private:
    Status open(const SpillPartition& partition);
    bool precedes(const SpillRunCursor* left, const SpillRunCursor* right) const;
    void sift_down();

    const std::vector<SpillPartitionPtr> partitions_;
    const KeySpan span_;
    const Direction direction_;
    const std::uint64_t below_;
    SpillBlockCache& cache_;
    const std::size_t skipped_runs_;
    std::size_t opened_ = 0;
    std::vector<SpillRunCursor> runs_;
    std::vector<SpillRunCursor*> heap_;  // the first has the current entry
};

}  // namespace aerolith

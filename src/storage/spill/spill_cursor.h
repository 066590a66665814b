#pragma once

#include "storage/spill/spill_run.h"

namespace aerolith {

/// The sorted runs that a SpillSet has for one index, oldest first. Immutable except for `wasted`.
struct SpillPartition {
    std::vector<SpillRun> runs;
    /// The position in `runs` from which the runs are of similar sizes and are merged together.
    std::size_t first_to_merge = 0;
    /// The cost of merging the runs from `first_to_merge` on, and (`wasted`) the extra work that readers have done
    /// because they are unmerged. Both are measured in Bloom filter probes.
    std::uint64_t merge_cost = UINT64_MAX;
    mutable std::atomic<std::uint64_t> wasted{0};
};
using SpillPartitionPtr = std::shared_ptr<const SpillPartition>;

/// Iterates over a SpillSet by merging its sorted runs. In a forward scan the entries of a key come newest first; in
/// reverse, oldest first. It sees the set as it was when the cursor was made, and must not outlive the set.
class SpillCursor {
  public:
    /// `partitions` holds the sorted runs of each index, and must be in scan order. Skips the first `skipped_runs` runs
    /// of each index, and entries whose sequence number is not below `below`.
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
    std::vector<SpillRunCursor*> heap_;  // the front holds the current entry
};

}  // namespace aerolith

#pragma once

#include <mutex>

#include "storage/spill/spill_set.h"
#include "txn/writes/sorted_run.h"

namespace aerolith {

/// The disk half of an index build's external merge sort: takes sorted batches of entries from several
/// threads, and returns all entries in order. Equal keys are kept.
class SortedBatches {
  public:
    /// `space` holds the spilled entries. If it is null, memory_limit() is unlimited.
    SortedBatches(SpillSpace* space, const StopRequest& cancel);

    /// Returns how much memory all threads together may use for entries that they have not yet passed to add().
    std::size_t memory_limit() const { return space_ ? space_->transaction_bytes() : SIZE_MAX; }
    /// Writes the entries that `produce` passes to its argument. Thread-safe.
    /// REQUIRES: their keys ascend, and all keys of all batches have the same first four bytes.
    Status add(const std::function<Status(const SortedRun::Reader&)>& produce);

    // empty() and read() require that no add() is running.
    bool empty() const { return !entries_; }
    Status read(const SortedRun::Reader& visit) const;

  private:
    SpillSpace* const space_;
    const Pause check_cancel_;  // does not yield, because mutex_ is held
    std::mutex mutex_;
    std::optional<SpillSet> entries_;
};

}  // namespace aerolith
